package org.estafette.algorithm.train;

import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.CountedValidation;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.SampleBatches;
import org.estafette.algorithm.data.StoredRows;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Score;
import org.estafette.device.DeviceVector;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * One pass over validation data that counts no sample twice: the full batches, then the samples
 * that are left over, then the shorter last window of a text.
 */
public final class ValidationPass {
  private final Model model;
  private final Dataset data;
  private final Batch batch;
  private final DeviceVector parameters;

  /** Sums of the scores, in which a full batch of tokens that all count has the weight 1. */
  private double loss;

  private double accuracy;
  private long batches;
  private long tokens;
  private long padding;
  private long counted;
  private long terms;

  /**
   * @param batch of the size that the model was made for; overwritten
   */
  public ValidationPass(Model model, Dataset data, Batch batch, DeviceVector parameters) {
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
  public Measurement measure(long limit) {
    if (data instanceof ExampleDataset packed) {
      addFull(Math.min(limit, data.validationBatches(batch.size())));
      return result(packed.examples().validation().stream().mapToLong(Example::length).sum());
    }
    if (!(data instanceof CountedValidation known)) {
      long all = data.validationBatches(batch.size());
      addFull(Math.min(limit, all));
      return result(Math.min(all, Long.MAX_VALUE / batch.tokens()) * batch.tokens() - padding);
    }
    long samples = known.validationSamples();
    addFull(Math.min(limit, samples / batch.size()));
    int left = (int) (samples % batch.size());
    if (left > 0 && batches < limit) {
      data.fillValidation(batch, batches);
      Batch first = first(left);
      add(model.acceptsSmallerBatches() ? model.score(first, parameters) : scoreFirst(left), first);
    }
    Batch.Tokens tail = known.validationTail().orElse(null);
    if (tail != null && batches < limit && model.acceptsSmallerBatches()) {
      add(model.score(tail, parameters), tail);
    } else if (tail != null && samples == 0 && !model.acceptsSmallerBatches()) {
      throw new IllegalArgumentException(
          Texts.format(
              "validation text=%s tokens (expected at least %s, because %s reads only full"
                  + " sequences): use more text or a shorter model.context",
              tail.tokens() + 1, tokensPerSample() + 1, model.getClass().getName()));
    }
    return result(samples * tokensPerSample() + (tail == null ? 0 : tail.tokens()) - padding);
  }

  /** The mean over the first full batches, or over all data if it fills none. */
  public Score score(long limit) {
    if (data instanceof StoredRows) {
      return measure(limit).score();
    }
    long full = data.validationBatches(batch.size());
    return measure(fillsNoBatch() ? Long.MAX_VALUE : Math.min(limit, full)).score();
  }

  private boolean fillsNoBatch() {
    return data instanceof CountedValidation c && c.validationSamples() < batch.size();
  }

  /** Measures one of the batches over which {@link #score} is the mean. */
  public Measurement measureBatch(long index) {
    if (fillsNoBatch()) {
      return measure(Long.MAX_VALUE);
    }
    data.fillValidation(batch, index);
    return measure(batch);
  }

  /** Measures a batch in which something counts. */
  public Measurement measure(Batch given) {
    add(model.score(given, parameters), given);
    return result(tokens);
  }

  private int tokensPerSample() {
    return batch.tokens() / batch.size();
  }

  private void addFull(long count) {
    while (batches < count) {
      data.fillValidation(batch, batches);
      add(model.score(batch, parameters), batch);
    }
  }

  private void add(Score score, Batch of) {
    int count = model.terms(of);
    double weight = (double) count / batch.tokens();
    loss += weight * score.loss();
    accuracy += weight * score.accuracy();
    int read = model.readsExamples() ? of.unpadded() : of.tokens();
    tokens += read;
    padding += of.tokens() - read;
    counted += model.readsExamples() ? of.counted() : read;
    terms += count;
    batches++;
  }

  private Measurement result(long available) {
    Require.argument(
        terms != 0 || batches <= 0,
        "no token of the validation data counts in the loss (expected at least one example with"
            + " an answer)");
    double weight = (double) terms / batch.tokens();
    Score score = new Score(loss / weight, accuracy / weight);
    return new Measurement(score, batches, tokens, available, counted, terms);
  }

  /** The score of the first samples of the batch, for a model that takes only full batches. */
  private Score scoreFirst(int count) {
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
    Batch first =
        switch (batch) {
          case Batch.Tokens t -> Batch.Tokens.of(count, t.length());
          case Batch.Rows r -> Batch.Rows.of(count, r.width());
        };
    SampleBatches.copyRows(batch, 0, first, 0, count);
    return first;
  }

  /** Overwrites the samples from {@code from} on with the first. */
  private void repeatFirst(int from) {
    for (int i = from; i < batch.size(); i++) {
      SampleBatches.copyRows(batch, 0, batch, i, 1);
    }
  }
}
