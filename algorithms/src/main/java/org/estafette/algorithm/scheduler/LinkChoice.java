package org.estafette.algorithm.scheduler;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a {@link LinkPlan} from the exchanges that have been measured, and follows a link that
 * changes. Fewer bits allow shorter rounds, but hold more of each update back for the next one. So
 * it takes the most bits whose exchange is short for a run of this length.
 */
public final class LinkChoice {
  /**
   * @param steps of the fastest worker that the bytes of an exchange may take in a {@linkplain
   *     RoundPlan#scaledStep usual run}. The limits below 8 bits come from runs of a small GPT, and
   *     the others are estimates
   */
  private record Level(double bits, double steps) {}

  private static final List<Level> LEVELS =
      List.of(
          new Level(Float.SIZE, 0.1),
          new Level(8, 1.5),
          new Level(4, 1.5),
          new Level(2, 1.5),
          new Level(1, 3),
          new Level(Transfer.FEWEST_BITS, Double.POSITIVE_INFINITY));

  /** Measured times vary, so the present choice has limits that are so much wider. */
  private static final double INERTIA = 1.2;

  /** One slow exchange may be a pause, so the median of so many counts. */
  private static final int REMEMBERED = 3;

  /** More bits that are given up within so many exchanges were a mistake. */
  private static final int BRIEF = 8;

  /**
   * How the bits have changed. Lines let short bursts through at once, so that small exchanges can
   * promise more than large ones keep.
   *
   * @param rose whether the latest change was to more bits
   * @param since the exchanges after it
   * @param pause so many must pass before the bits may rise, unless the link gets much faster
   * @param promise the seconds of an exchange before the latest rise
   */
  public record Changes(boolean rose, long since, long pause, double promise) {
    Changes after(Transfer from, double to) {
      if (from.bits() == to) {
        return new Changes(rose, since + 1, pause, promise);
      }
      if (to > from.bits()) {
        return new Changes(true, 0, pause, from.seconds());
      }
      return new Changes(
          false, 0, rose && since < BRIEF ? BRIEF * Math.max(BRIEF, pause) : 0, promise);
    }

    boolean mayRise(Transfer now) {
      return rose || since >= pause || 2 * now.seconds() < promise;
    }
  }

  /** What a simulation saves. */
  public record State(
      List<Double> recent,
      @Nullable Transfer measured,
      double latency,
      Changes changes,
      @Nullable LinkPlan plan) {}

  private final List<Level> levels;
  private final Deque<Double> recent = new ArrayDeque<>();

  /** The usual exchange with the bits that were measured last. */
  private @Nullable Transfer measured;

  /** The part of an exchange that fewer bits do not save; NaN until two levels have been tried. */
  private double latency = Double.NaN;

  private Changes changes = new Changes(false, 0, 0, 0);
  private @Nullable LinkPlan plan;

  private LinkChoice(List<Level> levels) {
    this.levels = levels;
  }

  /** Chooses among all bits. */
  public static LinkChoice free() {
    return new LinkChoice(LEVELS);
  }

  /**
   * Chooses for a worker that compresses its pushes. It owes its error, so float32 is ruled out.
   */
  public static LinkChoice ofPushes() {
    return new LinkChoice(LEVELS.subList(1, LEVELS.size()));
  }

  /** Keeps the bits that the user has chosen. */
  public static LinkChoice withBits(double bits) {
    return new LinkChoice(List.of(new Level(bits, Double.POSITIVE_INFINITY)));
  }

  /** Takes in an exchange during which nobody waited for another's steps. */
  public void record(Transfer exchange) {
    if (!exchange.isPlausible()) {
      return;
    }
    Transfer before = measured;
    changes = changes.after(before == null ? exchange : before, exchange.bits());
    if (before != null && before.bits() != exchange.bits()) {
      double ofBit = (exchange.seconds() - before.seconds()) / (exchange.bits() - before.bits());
      latency = Math.max(0, exchange.seconds() - Math.max(0, ofBit) * exchange.bits());
      recent.clear();
    }
    recent.add(exchange.seconds());
    if (recent.size() > REMEMBERED) {
      recent.remove();
    }
    double median = recent.stream().sorted().toList().get((recent.size() - 1) / 2);
    measured = new Transfer(exchange.bits(), median);
  }

  /**
   * Chooses anew for the steps of that run.
   *
   * @param longestStall the steps for which workers rather wait than train on a stale model
   */
  public void replan(RoundPlan run, double longestStall) {
    Transfer known = measured;
    double step = run.fastestStep();
    if (known == null || !(step > 0)) {
      return;
    }
    for (int i = 0; i < levels.size(); i++) {
      Level level = levels.get(i);
      if (level.bits() > known.bits() && !changes.mayRise(known) && i + 1 < levels.size()) {
        continue;
      }
      boolean isNext = i + 1 == levels.size() || levels.get(i + 1).bits() <= known.bits();
      double fixed = latencyIn(known, isNext ? step : 0);
      double bytes = (known.seconds() - fixed) * level.bits() / known.bits();
      double most = Math.max(level.steps() * run.scaledStep(), level.bits() == 1 ? step : 0);
      if (!(bytes > most * (level.bits() == known.bits() ? INERTIA : 1))) {
        double stall = longestStall * step / (plan != null && plan.overlaps() ? INERTIA : 1);
        plan = new LinkPlan(level.bits(), fixed + bytes, fixed + bytes > stall);
        return;
      }
    }
  }

  /**
   * The latency in an exchange. A hopeful guess makes the crowd try the next level, which costs
   * little and shows the truth. Beyond that level, a wrong guess could cost much.
   */
  private double latencyIn(Transfer exchange, double guess) {
    return Math.min(exchange.seconds(), guess == 0 ? 0 : Double.isNaN(latency) ? guess : latency);
  }

  /** Null until an exchange and a step have been measured. */
  public @Nullable LinkPlan plan() {
    return plan;
  }

  /** The state to save. */
  public State state() {
    return new State(List.copyOf(recent), measured, latency, changes, plan);
  }

  /** Goes on from a saved state. */
  public void restore(State saved) {
    recent.clear();
    recent.addAll(saved.recent());
    measured = saved.measured();
    latency = saved.latency();
    changes = saved.changes();
    plan = saved.plan();
  }
}
