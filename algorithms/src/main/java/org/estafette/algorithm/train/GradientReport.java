package org.estafette.algorithm.train;

import java.util.Arrays;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Require;

/**
 * Gradient statistics at one point, for choosing batch sizes, delays and learning rates.
 *
 * @param noise per sample
 * @param sharpness along the gradient; steps along it are stable up to a rate of 2/sharpness
 */
public record GradientReport(GradientNoise noise, double sharpness) {

  /**
   * Measures on validation data, with two gradients for each batch.
   *
   * @param model used here only, and closed
   * @param batches at least 2
   * @throws IllegalArgumentException if the data fills fewer
   */
  public static GradientReport measure(
      Device device, Model model, Dataset data, int batchSize, Float32Vector x, long batches) {
    long n = model.layout().length();
    try (model;
        DeviceArena arena = device.allocate("a gradient, its mean and two parameters", 5 * n)) {
      DeviceVector parameters = arena.all().slice(0, n);
      DeviceVector shifted = arena.all().slice(n, n);
      DeviceVector gradient = arena.all().slice(2 * n, n);
      DeviceVector mean = arena.all().slice(3 * n, n);
      DeviceVector change = arena.all().slice(4 * n, n);
      device.upload(x, parameters);
      Batch batch = data.newBatch(batchSize);
      double[] weights = weights(model, data, batch, batches);
      long filled = Arrays.stream(weights).filter(weight -> weight > 0).count();
      Require.argument(
          filled >= 2,
          "the validation data fills %s batch (expected at least 2, to compare their gradients):"
              + " use more data or a smaller model.batch",
          filled);
      double meanSquare = mean(device, model, data, batch, parameters, gradient, mean, weights);
      double square = device.squaredNorm(mean);
      double length = InnerOptimizers.DIFFERENCE * Math.sqrt(n / square);
      device.copy(parameters, shifted);
      device.axpy((float) length, mean, shifted);
      mean(device, model, data, batch, shifted, gradient, change, weights);
      double sharpness = (device.dot(change, mean) - square) / (length * square);
      return new GradientReport(
          GradientNoise.of(batchSize, meanSquare, (double) batchSize * filled, square), sharpness);
    }
  }

  /** The weight of each batch: 1, unless only some of its targets count. */
  private static double[] weights(Model model, Dataset data, Batch batch, long batches) {
    double[] weights = new double[Math.toIntExact(batches)];
    for (int b = 0; b < weights.length; b++) {
      data.fillValidation(batch, b);
      weights[b] = (double) model.terms(batch) / batch.tokens();
    }
    return weights;
  }

  /** Writes the mean gradient; returns the mean squared norm of the batch gradients. */
  private static double mean(
      Device device,
      Model model,
      Dataset data,
      Batch batch,
      DeviceVector at,
      DeviceVector gradient,
      DeviceVector mean,
      double[] weights) {
    device.fill(mean, 0);
    double all = Arrays.stream(weights).sum();
    double squares = 0;
    for (int b = 0; b < weights.length; b++) {
      data.fillValidation(batch, b);
      model.lossAndGradient(batch, at, gradient);
      squares += weights[b] * device.squaredNorm(gradient) / all;
      device.axpy((float) weights[b] / (float) all, gradient, mean);
    }
    return squares;
  }
}
