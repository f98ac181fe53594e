package org.estafette.methods.loss;

import java.util.Arrays;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/**
 * FedBR's contrastive loss, and the adversary P(h) = W₂·ReLU(W₁·h + b) in whose space it compares
 * features. For n rows, the features come as 3n: the anchors, their positives, and their negatives.
 */
final class Projector {
  /** Keeps the cosine of a vector of zeros finite. */
  private static final double EPSILON = 1e-12;

  private final Device device;
  private final FedBr.Options options;
  private final int in;
  private final int width;
  private final Memory memory;
  private final float[] embeddings;
  private final float[] slopes;

  /** Its tensors, for batches of at most that many rows. */
  static final class Memory {
    final DeviceVector all;
    final DeviceVector allGradients;
    final DeviceVector features;
    final DeviceVector hidden;
    final DeviceVector hiddenGradient;
    final DeviceVector output;

    Memory(SliceAllocator allocator, int rows, int in, int width) {
      long parameters = (long) width * (in + width + 1);
      all = allocator.next(parameters);
      allGradients = allocator.next(parameters);
      features = allocator.next(3L * rows * in);
      hidden = allocator.next(3L * rows * width);
      hiddenGradient = allocator.next(3L * rows * width);
      output = allocator.next(3L * rows * width);
    }
  }

  private record Layers(DeviceVector first, DeviceVector second, DeviceVector bias) {
    static Layers of(DeviceVector all, long in, long width) {
      return new Layers(
          all.slice(0, width * in),
          all.slice(width * in, width * width),
          all.slice(width * (in + width), width));
    }
  }

  private final Layers weights;
  private final Layers gradients;

  /** Initialises the weights as torch.nn.Linear does. */
  Projector(Device device, FedBr.Options options, Memory memory, int rows, int in, long key) {
    this.device = device;
    this.options = options;
    this.in = in;
    this.width = options.projectorWidth();
    this.memory = memory;
    this.embeddings = new float[3 * rows * width];
    this.slopes = new float[3 * rows * width];
    this.weights = Layers.of(memory.all, in, width);
    this.gradients = Layers.of(memory.allGradients, in, width);
    float[] initial = new float[Math.toIntExact(memory.all.length())];
    for (int i = 0; i < initial.length; i++) {
      boolean second = i >= width * in && i < width * (in + width);
      initial[i] =
          (float) ((2 * CounterRandom.uniform(key, i) - 1) / Math.sqrt(second ? width : in));
    }
    device.upload(initial, 0, initial.length, memory.all);
  }

  /** The mean loss of n rows. */
  double loss(float[] features, int n) {
    int rows = 3 * n;
    device.upload(features, 0, rows * in, memory.features);
    device.multiply(
        false, true, rows, width, in, memory.features, weights.first, false, memory.hidden);
    device.biasRelu(memory.hidden, weights.bias, rows, width);
    device.multiply(
        false, true, rows, width, width, memory.hidden, weights.second, false, memory.output);
    device.download(memory.output, embeddings, rows * width);
    Arrays.fill(slopes, 0);
    double sum = 0;
    for (int r = 0; r < n; r++) {
      double margin =
          options.tauNegative() * cosine(r, 2 * n + r, 0)
              - options.tauPositive() * cosine(r, n + r, 0);
      sum += Math.max(margin, 0) + Math.log1p(Math.exp(-Math.abs(margin)));
      double slope = 1 / (1 + Math.exp(-margin)) / n;
      cosine(r, 2 * n + r, slope * options.tauNegative());
      cosine(r, n + r, -slope * options.tauPositive());
    }
    return sum / n;
  }

  /** One step of SGD that raises the last {@link #loss}. */
  void ascend(int n) {
    int rows = 3 * n;
    backward(rows);
    device.fill(memory.allGradients, 0);
    device.multiply(
        true, false, width, width, rows, memory.output, memory.hidden, false, gradients.second);
    device.multiply(
        true,
        false,
        width,
        in,
        rows,
        memory.hiddenGradient,
        memory.features,
        false,
        gradients.first);
    device.biasGradient(gradients.bias, memory.hiddenGradient, rows, width);
    device.axpy((float) options.projectorRate(), memory.allGradients, memory.all);
  }

  /** The gradient of the last {@link #loss} with respect to all 3n rows of features. */
  void featureGradient(int n, float[] into) {
    int rows = 3 * n;
    backward(rows);
    device.multiply(
        false,
        false,
        rows,
        in,
        width,
        memory.hiddenGradient,
        weights.first,
        false,
        memory.features);
    device.download(memory.features, into, rows * in);
  }

  private void backward(int rows) {
    device.upload(slopes, 0, rows * width, memory.output);
    device.multiply(
        false,
        false,
        rows,
        width,
        width,
        memory.output,
        weights.second,
        false,
        memory.hiddenGradient);
    device.reluBackward(memory.hiddenGradient, memory.hidden, (long) rows * width);
  }

  /** The cosine of two embeddings. Adds its gradient, times the factor, to their slopes. */
  private double cosine(int first, int second, double factor) {
    int a = first * width;
    int b = second * width;
    double aa = EPSILON;
    double bb = EPSILON;
    double ab = 0;
    for (int i = 0; i < width; i++) {
      aa += (double) embeddings[a + i] * embeddings[a + i];
      bb += (double) embeddings[b + i] * embeddings[b + i];
      ab += (double) embeddings[a + i] * embeddings[b + i];
    }
    double norms = Math.sqrt(aa * bb);
    if (factor != 0) {
      float across = (float) (factor / norms);
      float alongFirst = (float) (ab / aa);
      float alongSecond = (float) (ab / bb);
      for (int i = 0; i < width; i++) {
        slopes[a + i] += across * (embeddings[b + i] - alongFirst * embeddings[a + i]);
        slopes[b + i] += across * (embeddings[a + i] - alongSecond * embeddings[b + i]);
      }
    }
    return ab / norms;
  }
}
