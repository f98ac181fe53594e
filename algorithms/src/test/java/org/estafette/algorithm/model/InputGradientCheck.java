package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.TensorSpec;

/** Holds gradients with respect to the inputs against central differences of each row's loss. */
abstract class InputGradientCheck {
  static final int ROWS = 300;
  static final float STEP = 2e-3f;

  final Device device = Devices.open("cpu");

  void check(InputGradients model, int width, int classes) {
    Float32Vector values = Float32Vector.allocate(model.layout().length());
    for (TensorSpec tensor : model.layout().tensors()) {
      for (long i = tensor.offset(); i < tensor.offset() + tensor.size(); i++) {
        values.set(i, 0.5 * CounterRandom.gaussian(1, i));
      }
    }
    Batch.Rows rows = Batch.Rows.of(ROWS, width);
    for (int i = 0; i < ROWS * width; i++) {
      rows.features()[i] = (float) CounterRandom.gaussian(2, i);
    }
    Arrays.setAll(rows.labels(), row -> row % classes);
    try (model;
        DeviceArena arena = device.allocate("parameters", values.length())) {
      DeviceVector parameters = arena.all().slice(0, values.length());
      device.upload(values, parameters);
      float[] gradient = new float[ROWS * width];
      model.inputGradient(rows, parameters, gradient);
      double error = 0;
      double size = 0;
      for (int row : new int[] {0, 1, ROWS / 2, ROWS - 1}) {
        float[] x = Arrays.copyOfRange(rows.features(), row * width, (row + 1) * width);
        Batch.Rows one = new Batch.Rows(1, width, x, new int[] {rows.labels()[row]});
        for (int d = 0; d < width; d++) {
          float kept = x[d];
          x[d] = kept + STEP;
          double above = model.loss(one, parameters);
          x[d] = kept - STEP;
          double slope = (above - model.loss(one, parameters)) / (2 * STEP);
          x[d] = kept;
          error += Math.abs(slope - gradient[row * width + d]);
          size += Math.abs(slope);
        }
      }
      // A sum, because a few differences cross the kink of a ReLU.
      assertThat(error / size).isCloseTo(0, within(0.02));

      int[] predicted = new int[ROWS];
      model.predict(rows, parameters, predicted);
      Batch.Rows relabelled = new Batch.Rows(ROWS, width, rows.features(), predicted);
      assertThat(model.score(relabelled, parameters).accuracy()).isEqualTo(1);
    }
  }
}
