package org.estafette.actor.config;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;

/** {@code estafette.evaluation}. */
public record EvaluationSection(double every, int batches, int sample) {
  private static final Option<Double> EVERY =
      Option.number(
          "evaluation.every",
          0.05,
          Range.aboveUpTo(0, 1),
          "Share of the run between two validations. A short fine-tune raises the default.");
  private static final Option<Integer> BATCHES =
      Option.integer(
          "evaluation.batches",
          16,
          Range.atLeast(1),
          "Batches per validation. A fine-tune adapts the default to its length.");
  private static final Option<Integer> SAMPLE =
      Option.integer(
          "evaluation.sample",
          200,
          Range.within(0, 10_000),
          "Tokens of sample text generated per validation. A short fine-tune lowers the default.");

  static final Keys KEYS = new Keys().add(EVERY, BATCHES, SAMPLE);

  /** Whether {@link #every} differs from its default, which a fine-tune adapts to its length. */
  public boolean setsEvery() {
    return every != EVERY.defaultValue();
  }

  /** The same for {@link #batches}. */
  public boolean setsBatches() {
    return batches != BATCHES.defaultValue();
  }

  /** The same for {@link #sample}. */
  public boolean setsSample() {
    return sample != SAMPLE.defaultValue();
  }

  static EvaluationSection read(SectionReader v) {
    return new EvaluationSection(v.get(EVERY), v.get(BATCHES), v.get(SAMPLE));
  }
}
