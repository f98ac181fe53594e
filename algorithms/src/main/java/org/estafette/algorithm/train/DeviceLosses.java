package org.estafette.algorithm.train;

import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.SampleBatches;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;

/** Evaluates a model on a device at parameters held on the host. */
final class DeviceLosses implements Losses {
  private static final long NONE = -1;

  private final Device device;
  private final Model model;
  private final Dataset dataset;
  private final int batchSize;
  private final Batch whole;
  private final DeviceVector parameters;
  private final DeviceVector gradient;
  private final boolean direct;
  private final double clipNorm;
  private BatchSource data;

  /** The batch of this round's steps, which is {@link #whole} unless they are smaller. */
  private Batch batch;

  private int samples;

  private int shard;
  private long current;
  private int merged = 1;

  /** Number of the batch currently in {@link #batch}. */
  private long filled = NONE;

  /**
   * For the batches that a trainer takes its steps on.
   *
   * @param batch of {@code batchSize} samples
   * @param parameters on the device. If the host cannot access device memory, this and {@code
   *     gradient} serve as staging buffers, while the host optimizer holds the only valid values
   * @param clipNorm largest norm of a gradient; 0 for no limit
   */
  DeviceLosses(
      Device device,
      Model model,
      Dataset data,
      int batchSize,
      Batch batch,
      DeviceVector parameters,
      DeviceVector gradient,
      double clipNorm) {
    this.device = device;
    this.model = model;
    this.dataset = data;
    this.batchSize = batchSize;
    this.data = new SampleBatches(data::fill, data, batchSize);
    this.whole = batch;
    this.batch = batch;
    this.samples = batchSize;
    this.parameters = parameters;
    this.gradient = gradient;
    this.direct = device.onHost(parameters) != null;
    this.clipNorm = clipNorm;
  }

  void readFrom(BatchSource batches) {
    data = batches;
  }

  /** Starts a round with this step, whose batch is not filled yet. */
  void begin(StepSamples first) {
    shard = first.shard();
    current = StepNumbers.beginningAt(first.first(), batchSize);
    filled = NONE;
    if (samples != first.count()) {
      samples = first.count();
      batch = samples == batchSize ? whole : dataset.newBatch(samples);
    }
  }

  /** Starts the step that begins at this sample; its batch is filled lazily. */
  void next(long sample) {
    current = StepNumbers.beginningAt(sample, batchSize);
  }

  /** Sets the number of batches accumulated in the step's gradient. */
  void merged(int batches) {
    merged = batches;
  }

  /** The loss of the step's batch; its gradient is left in the trainer's. */
  double gradient() {
    fill(current);
    return model.lossAndGradient(batch, parameters, gradient);
  }

  /** The batch that was evaluated last; that of the step if none was. */
  Batch evaluated() {
    if (filled == NONE) {
      fill(current);
    }
    return batch;
  }

  /** A batch of the shard, valid until another is needed. */
  Batch read(long number) {
    fill(number);
    return batch;
  }

  @Override
  public double weight(long number) {
    return model.readsExamples() ? (double) model.terms(read(number)) / batch.tokens() : 1;
  }

  private void fill(long number) {
    if (filled != number) {
      if (model instanceof LossModel loss) {
        loss.beginBatch(shard, number);
      }
      data.fill(batch, shard, number);
      filled = number;
    }
  }

  @Override
  public long batch() {
    return current;
  }

  @Override
  public int batches() {
    return merged;
  }

  @Override
  public int shard() {
    return shard;
  }

  @Override
  public double clipped(FlatVector of) {
    return TrainerOptions.clipped(clipNorm, clipNorm > 0 ? Math.sqrt(of.squaredNorm()) : 0);
  }

  @Override
  public double gradient(long number, FlatVector at, FlatVector into) {
    fill(number);
    if (direct) {
      return model.lossAndGradient(batch, onDevice(at), onDevice(into));
    }
    device.upload((Float32Vector) at, parameters);
    double loss = model.lossAndGradient(batch, parameters, gradient);
    device.download(gradient, (Float32Vector) into);
    return loss;
  }

  @Override
  public double forwardGradient(long number, FlatVector at, FlatVector into) {
    fill(number);
    if (direct) {
      return model.forwardGradient(batch, onDevice(at), onDevice(into));
    }
    device.upload((Float32Vector) at, parameters);
    double loss = model.forwardGradient(batch, parameters, gradient);
    device.download(gradient, (Float32Vector) into);
    return loss;
  }

  @Override
  public double loss(long number, FlatVector at) {
    fill(number);
    if (direct) {
      return model.loss(batch, onDevice(at));
    }
    device.upload((Float32Vector) at, parameters);
    return model.loss(batch, parameters);
  }

  private static DeviceVector onDevice(FlatVector vector) {
    return TrainerMemory.inPlace((Float32Vector) vector);
  }
}
