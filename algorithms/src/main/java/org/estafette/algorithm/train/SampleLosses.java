package org.estafette.algorithm.train;

import java.util.function.BooleanSupplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.ChosenSamples;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.Classifier;
import org.estafette.algorithm.model.Logits;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/** The losses of single samples, as validation would measure them. */
record SampleLosses(Dataset data, ChosenSamples samples, int batchSize) {

  /** Adds the loss of each sample to its score, until it is interrupted. */
  void add(
      Device device,
      Model model,
      DeviceVector parameters,
      int shard,
      long[] numbers,
      double[] scores,
      BooleanSupplier interrupted) {
    Model own = model instanceof LossModel wrapped ? wrapped.model() : model;
    if (own instanceof Classifier classifier) {
      addInBatches(device, classifier, parameters, shard, numbers, scores, interrupted);
      return;
    }
    // Other models give only the mean of a batch.
    Batch batch = data.newBatch(model.acceptsSmallerBatches() ? 1 : batchSize);
    for (int i = 0; i < numbers.length && !interrupted.getAsBoolean(); i++) {
      samples.fillWithOne(batch, shard, numbers[i]);
      scores[i] += model.score(batch, parameters).loss();
    }
  }

  private void addInBatches(
      Device device,
      Classifier classifier,
      DeviceVector parameters,
      int shard,
      long[] numbers,
      double[] scores,
      BooleanSupplier interrupted) {
    Batch.Rows batch = (Batch.Rows) data.newBatch(batchSize);
    int classes = classifier.classes();
    float[] logits = new float[batchSize * classes];
    ChosenSamples.Steps steps = samples.steps(shard, numbers, 0);
    for (int at = 0; at < numbers.length && !interrupted.getAsBoolean(); at += batchSize) {
      int first = at;
      steps.fill(batch, at / batchSize);
      classifier.read(
          batch,
          parameters,
          (from, rows, _, onDevice) -> {
            device.download(onDevice, logits, rows * classes);
            for (int r = 0; r < rows && first + from + r < numbers.length; r++) {
              scores[first + from + r] +=
                  Logits.crossEntropy(logits, r * classes, classes, batch.labels()[from + r]);
            }
          });
    }
  }
}
