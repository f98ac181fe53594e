package org.estafette.simulation;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/** The slow and frozen stages of one worker's chain, and what they do to its current round. */
final class SimulatedStageFaults {
  /**
   * The end of a round.
   *
   * @param seconds since its beginning
   */
  record End(double at, double seconds) {}

  private record Round(long number, TrainOrder order, double begins, double slowness) {}

  private final List<ChainTime.Slowdown> slowdowns = new ArrayList<>();
  private @Nullable Round current;

  /** Whether a slowdown has begun since the current round was timed. */
  private boolean changed;

  void add(ChainTime.Slowdown slowdown) {
    slowdowns.add(slowdown);
    changed = true;
  }

  /**
   * A stage has died, and its slowdowns with it.
   *
   * @param forGood whether the later stages move up
   */
  void killed(int stage, boolean forGood) {
    slowdowns.removeIf(s -> s.stage() == stage);
    if (forGood) {
      slowdowns.replaceAll(s ->
          s.stage() < stage
              ? s
              : new ChainTime.Slowdown(s.stage() - 1, s.from(), s.until(), s.factor()));
    }
  }

  /**
   * The seconds of a round that begins, as far as they are known.
   *
   * @param slowness of the worker as a whole
   */
  double seconds(ChainTime chain, long round, TrainOrder order, double begins, double slowness) {
    slowdowns.removeIf(s -> s.until() <= begins);
    current = new Round(round, order, begins, slowness);
    changed = false;
    return chain.seconds(round, order, begins, slowdowns) * slowness;
  }

  /** Null unless that round is the current one, and a slowdown has begun since it was timed. */
  @Nullable End changedEnd(ChainTime chain, long round) {
    Round r = current;
    if (!changed || r == null || r.number() != round) {
      return null;
    }
    double seconds = seconds(chain, round, r.order(), r.begins(), r.slowness());
    return new End(r.begins() + seconds, seconds);
  }
}
