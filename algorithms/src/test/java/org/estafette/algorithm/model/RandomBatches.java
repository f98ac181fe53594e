package org.estafette.algorithm.model;

import java.util.Random;
import org.estafette.algorithm.data.Batch;
import org.estafette.device.Device;
import org.estafette.device.Devices;

/** Random batches, on which to check the gradient of a model. */
abstract class RandomBatches {
  static final long SEED = 20261120;

  final Device device = Devices.open("cpu");
  final Random random = new Random(SEED);

  Batch.Tokens tokens(int size, int length, int vocabulary) {
    return GradientCheck.tokens(random, size, length, vocabulary);
  }

  Batch.Rows rows(int size, int width, int classes) {
    Batch.Rows batch = Batch.Rows.of(size, width);
    for (int i = 0; i < size * width; i++) {
      batch.features()[i] = (float) random.nextGaussian();
    }
    for (int i = 0; i < size; i++) {
      batch.labels()[i] = random.nextInt(classes);
    }
    return batch;
  }

  void check(Model model, Batch batch, double deviation) {
    new GradientCheck(device, random).check(model, batch, deviation);
  }
}
