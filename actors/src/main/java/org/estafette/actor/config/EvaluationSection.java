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
          "Share of the run between two validations.");
  private static final Option<Integer> BATCHES =
      Option.integer("evaluation.batches", 16, Range.atLeast(1), "Batches per validation.");
  private static final Option<Integer> SAMPLE =
      Option.integer(
          "evaluation.sample",
          200,
          Range.within(0, 10_000),
          "Tokens of sample text generated per validation.");

  static final Keys KEYS = new Keys().add(EVERY, BATCHES, SAMPLE);

  static EvaluationSection read(SectionReader v) {
    return new EvaluationSection(v.get(EVERY), v.get(BATCHES), v.get(SAMPLE));
  }
}
