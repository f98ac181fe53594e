package org.estafette.algorithm.data;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;

/**
 * A curriculum for federated learning (Vahidian et al., 2023): a worker trains on the share of its
 * shard that has the lowest loss, and that share grows to the whole,
 *
 * <pre>share(t) = b + (1 − b)·pacing(t/(a·T))</pre>
 *
 * <p>The losses need a model, so the trainer chooses the samples, with {@code CurriculumBatches}.
 * The arrangement is the shuffled one that follows when the share is 1.
 *
 * @param reversed whether the samples with the highest loss come first
 * @param span what T is the length of
 * @param start b, the share at the start
 * @param fullAt a, the part of the span after which all data is used
 */
public record Curriculum(
    boolean reversed, Scoring scoring, Pacing pacing, Span span, double start, double fullAt)
    implements DataOrder {
  /** The time over which the share grows. */
  public enum Span {
    /** Each round begins anew. */
    ROUND,
    /** The whole run. */
    RUN
  }

  /** What says how hard a sample is. */
  public enum Scoring {
    /** Its loss under the model from which the round starts. */
    GLOBAL,
    /** Its loss under the model with which the worker ended its last round. */
    LOCAL,
    /** The mean of both. */
    LOCAL_GLOBAL,
    /** Chance, as a control. */
    RANDOM;

    /** Whether a worker must keep the model of its last round. */
    public boolean keepsLocalModel() {
      return this == LOCAL || this == LOCAL_GLOBAL;
    }
  }

  /**
   * The share of a shard that is used.
   *
   * @param progress t/T, the part of the span that is done
   */
  public double share(double progress) {
    double grown = pacing.grown(progress / fullAt);
    return grown >= 1 ? 1 : start + (1 - start) * grown;
  }

  @Override
  public Arrangement arrange(Samples samples, long seed) {
    return new ShuffledOrder().arrange(samples, seed);
  }

  private static final Option<Scoring> SCORE =
      Option.choice(
          "curriculum.score",
          Scoring.GLOBAL,
          "The model whose loss says how hard a sample is (docs/appendix/methods.md).");
  private static final Option<Pacing> PACING =
      Option.choice("curriculum.pacing", Pacing.LINEAR, "How the share of the data grows.");
  private static final Option<Span> SPAN =
      Option.choice(
          "curriculum.span",
          Span.ROUND,
          "Whether the share grows in each round, or once in the run.");
  private static final Option<Double> START =
      Option.number(
          "curriculum.start", 0.2, Range.within(0.01, 1), "Share of the data at the start.");
  private static final Option<Double> FULL_AT =
      Option.number(
          "curriculum.full-at",
          0.8,
          Range.aboveUpTo(0, 1),
          "Part of the span after which all data is used.");

  private static MethodInfo info(String name, String summary) {
    return MethodInfo.of(name, summary, SCORE, PACING, SPAN, START, FULL_AT);
  }

  private static Curriculum of(boolean reversed, OptionValues v) {
    return new Curriculum(
        reversed, v.get(SCORE), v.get(PACING), v.get(SPAN), v.get(START), v.get(FULL_AT));
  }

  @AutoService(DataOrderProvider.class)
  public static final class Provider implements DataOrderProvider {
    @Override
    public MethodInfo methodInfo() {
      return info("curriculum", "The samples with the lowest loss first.");
    }

    @Override
    public DataOrder create(OptionValues options) {
      return of(false, options);
    }
  }

  @AutoService(DataOrderProvider.class)
  public static final class ReversedProvider implements DataOrderProvider {
    @Override
    public MethodInfo methodInfo() {
      return info("anti-curriculum", "The samples with the highest loss first.");
    }

    @Override
    public DataOrder create(OptionValues options) {
      return of(true, options);
    }
  }
}
