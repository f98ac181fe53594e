package org.estafette.algorithm.train;

import java.util.Arrays;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.CountedValidation;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Score;
import org.estafette.device.DeviceVector;

/**
 * One pass over validation data that counts no sample twice: the full batches, then the samples
 * that are left over, then the shorter last window of a text.
 */
final class ValidationPass {
  private final Model model;
  private final Dataset data;
  private final Batch batch;
  private final DeviceVector parameters;

  /** Sums of the scores, in which a full batch has the weight 1. */
  private double loss;

  private double accuracy;
  private long batches;
  private long tokens;

  /**
   * @param batch of the size that the model was made for; overwritten
   */
  ValidationPass(Model model, Dataset data, Batch batch, DeviceVector parameters) {
    this.model = model;
    this.data = data;
    this.batch = batch;
    this.parameters = parameters;
  }

  /**
   * Measures up to {@code limit} batches.
   *
   * @throws IllegalArgumentException if the model cannot read any of the data
   */
  Measurement measure(long limit) {
    if (!(data instanceof CountedValidation counted)) {
      long all = data.validationBatches(batch.size());
      addFull(Math.min(limit, all));
      return result(Math.min(all, Long.MAX_VALUE / batch.tokens()) * batch.tokens());
    }
    long samples = counted.validationSamples();
    addFull(Math.min(limit, samples / batch.size()));
    int left = (int) (samples % batch.size());
    if (left > 0 && batches < limit) {
      data.fillValidation(batch, batches);
      add(scoreFirst(left), left * tokensPerSample());
    }
    Batch.Tokens tail = counted.validationTail().orElse(null);
    if (tail != null && batches < limit && model.acceptsSmallerBatches()) {
      add(model.score(tail, parameters), tail.tokens());
    } else if (tail != null && samples == 0 && !model.acceptsSmallerBatches()) {
      throw new IllegalArgumentException(
          "validation text="
              + (tail.tokens() + 1)
              + " tokens (expected at least "
              + (tokensPerSample() + 1)
              + ", because "
              + model.getClass().getName()
              + " reads only full sequences): use more text or a shorter model.context");
    }
    return result(samples * tokensPerSample() + (tail == null ? 0 : tail.tokens()));
  }

  /** Measures one full batch. */
  Measurement measureBatch(long index) {
    data.fillValidation(batch, index);
    add(model.score(batch, parameters), batch);
    return result(tokens);
  }

  private int tokensPerSample() {
    return batch.tokens() / batch.size();
  }

  private void addFull(long count) {
    while (batches < count) {
      data.fillValidation(batch, batches);
      add(model.score(batch, parameters), batch.tokens());
    }
  }

  private void add(Score score, int count) {
    double weight = (double) count / batch.tokens();
    loss += weight * score.loss();
    accuracy += weight * score.accuracy();
    tokens += count;
    batches++;
  }

  private Measurement result(long available) {
    double weight = (double) tokens / batch.tokens();
    return new Measurement(new Score(loss / weight, accuracy / weight), batches, tokens, available);
  }

  /** The score of the first samples of the batch. */
  private Score scoreFirst(int count) {
    if (model.acceptsSmallerBatches()) {
      return model.score(first(count), parameters);
    }
    // Fill the batch with copies of its first sample, and subtract what the copies contribute.
    repeatFirst(count);
    Score padded = model.score(batch, parameters);
    repeatFirst(1);
    Score copy = model.score(batch, parameters);
    double copies = (double) (batch.size() - count) / count;
    return new Score(
        padded.loss() + copies * (padded.loss() - copy.loss()),
        padded.accuracy() + copies * (padded.accuracy() - copy.accuracy()));
  }

  private Batch first(int count) {
    return switch (batch) {
      case Batch.Tokens t ->
          new Batch.Tokens(
              count,
              t.length(),
              Arrays.copyOf(t.inputs(), count * t.length()),
              Arrays.copyOf(t.targets(), count * t.length()));
      case Batch.Rows r ->
          new Batch.Rows(
              count,
              r.width(),
              Arrays.copyOf(r.features(), count * r.width()),
              Arrays.copyOf(r.labels(), count));
    };
  }

  /** Overwrites the samples from {@code from} on with the first. */
  private void repeatFirst(int from) {
    for (int i = from; i < batch.size(); i++) {
      switch (batch) {
        case Batch.Tokens t -> {
          System.arraycopy(t.inputs(), 0, t.inputs(), i * t.length(), t.length());
          System.arraycopy(t.targets(), 0, t.targets(), i * t.length(), t.length());
        }
        case Batch.Rows r -> {
          System.arraycopy(r.features(), 0, r.features(), i * r.width(), r.width());
          r.labels()[i] = r.labels()[0];
        }
      }
    }
  }
}
