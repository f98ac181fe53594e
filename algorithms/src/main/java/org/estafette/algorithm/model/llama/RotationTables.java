package org.estafette.algorithm.model.llama;

import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/**
 * The cosines and sines of a model's rotations. A table has a row for each position: the cosines of
 * all pairs, then the sines. If texts can be longer than {@link LlamaConfig#shortTexts}, the rows
 * of such texts follow those of the short ones.
 */
final class RotationTables {
  /** Elements of a row, which are the rotated elements of a head. */
  final int width;

  private final LlamaConfig config;
  private final int shortRows;
  private final int longRows;
  private final Map<Rotation, DeviceVector> distinct = new LinkedHashMap<>();
  private final @Nullable DeviceVector[] blocks;

  /**
   * @param tokens of the longest text
   */
  RotationTables(LlamaConfig config, LayerRange range, int tokens, SliceAllocator allocator) {
    this.config = config;
    width = config.variant().rotatedWidth(config.attention().headWidth());
    shortRows = Math.min(tokens, config.shortTexts());
    longRows = tokens > shortRows ? tokens : 0;
    long size = ((long) shortRows + longRows) * width;
    blocks = new DeviceVector[config.layers()];
    for (int l = range.first(); l < range.end(); l++) {
      Rotation rotation = config.rotations().get(l);
      if (!rotation.equals(Rotation.NONE)) {
        blocks[l] =
            distinct.computeIfAbsent(
                rotation, _ -> allocator.shared("angles " + distinct.size(), size));
      }
    }
  }

  /** The table of a block; null if it does not rotate. */
  @Nullable DeviceVector of(int layer) {
    return blocks[layer];
  }

  /** The row for the last token of a text. */
  DeviceVector lastRow(DeviceVector table, int tokens) {
    long row = tokens - 1L + (tokens > shortRows ? shortRows : 0);
    return table.slice(row * width, width);
  }

  void upload(Device device) {
    distinct.forEach((rotation, table) -> {
      float[] angles = new float[Math.toIntExact(table.length())];
      fill(angles, 0, shortRows, rotation);
      fill(angles, shortRows, longRows, rotation.ofLongTexts());
      device.upload(angles, 0, angles.length, table);
    });
  }

  /**
   * Frequencies and angles are rounded to float32 as by Python's transformers, because pretrained
   * models were trained with these values.
   */
  private void fill(float[] angles, int firstRow, int positions, Rotation rotation) {
    int half = width / 2;
    // A score is the product of a query and a key, so each takes the root of its factor.
    double amplitude = rotation.amplitude() * Math.sqrt(config.variant().scales().scores());
    for (int i = 0; i < half; i++) {
      float frequency = (float) rotation.frequency(i, width);
      for (int p = 0; p < positions; p++) {
        float angle = p * frequency;
        int at = (firstRow + p) * width + i;
        angles[at] = (float) (amplitude * Math.cos(angle));
        angles[at + half] = (float) (amplitude * Math.sin(angle));
      }
    }
  }
}
