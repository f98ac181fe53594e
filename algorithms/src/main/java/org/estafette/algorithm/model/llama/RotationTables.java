package org.estafette.algorithm.model.llama;

/** The cosines and sines of a model's rotations. */
final class RotationTables {
  private RotationTables() {}

  /**
   * For each position the cosines of all pairs, then the sines. Frequencies and angles are rounded
   * to float32 as by Python's transformers, because pretrained models were trained with these
   * values.
   */
  static float[] angles(Rotation rotation, int positions, int width, double factor) {
    int half = width / 2;
    double amplitude = rotation.amplitude() * factor;
    float[] angles = new float[Math.multiplyExact(positions, width)];
    for (int i = 0; i < half; i++) {
      float frequency = (float) rotation.frequency(i, width);
      for (int p = 0; p < positions; p++) {
        float angle = p * frequency;
        angles[p * width + i] = (float) (amplitude * Math.cos(angle));
        angles[p * width + half + i] = (float) (amplitude * Math.sin(angle));
      }
    }
    return angles;
  }
}
