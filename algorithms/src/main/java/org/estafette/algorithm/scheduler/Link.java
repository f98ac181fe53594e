package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.BRIEF_RISE;
import static org.estafette.algorithm.scheduler.Constants.COMPRESSED_STEPS;
import static org.estafette.algorithm.scheduler.Constants.HALF_BIT_STEPS;
import static org.estafette.algorithm.scheduler.Constants.MARGIN;
import static org.estafette.algorithm.scheduler.Constants.MOST_DIRECT_STEPS;
import static org.estafette.algorithm.scheduler.Constants.ONE_BIT_STEPS;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a {@link LinkPlan} from the times of a link, and follows a link that changes. Fewer bits
 * allow shorter rounds, but hold more of each update back for the next one. So it takes the most
 * bits whose time on the line is short for a run of this length. The time that processors take
 * counts only towards the length of rounds.
 */
public final class Link {

  /**
   * @param steps that the bytes of an exchange may take in a {@linkplain RoundPlan#scaled usual
   *     run}
   */
  private record Level(double bits, double steps) {}

  /** Half of the model in one bit, which only a direct exchange knows. */
  private static final double HALF = 0.5;

  /** A worker that compresses its pushes owes its error, so float32 is ruled out. */
  private static final List<Level> COMPRESSED =
      List.of(
          new Level(8, COMPRESSED_STEPS),
          new Level(4, COMPRESSED_STEPS),
          new Level(2, COMPRESSED_STEPS),
          new Level(1, ONE_BIT_STEPS),
          new Level(HALF, HALF_BIT_STEPS),
          new Level(Transfer.FEWEST_BITS, Double.POSITIVE_INFINITY));

  private static final List<Level> PLAIN = List.of(new Level(Float.SIZE, Double.POSITIVE_INFINITY));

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
          false,
          0,
          rose && since < BRIEF_RISE ? BRIEF_RISE * Math.max(BRIEF_RISE, pause) : 0,
          promise);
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

  private static final State NEW =
      new State(List.of(), null, Double.NaN, new Changes(false, 0, 0, 0), null);

  public final LinkTimes times;
  private List<Level> levels = PLAIN;
  private Changes changes = NEW.changes();
  private @Nullable LinkPlan plan;

  /** Every simulated worker can overlap, so this is not saved. */
  private boolean mayOverlap = true;

  private double shortestOverlap;

  /** Whether the latest exchange was a direct one. A simulation with those is never saved. */
  private boolean direct;

  /** What the worker's copies would add to an exchange that it did not overlap. */
  private double copies;

  /** The link of a worker whose bits stay as they are until it {@link #adapts}. */
  public Link(LinkTimes times) {
    this.times = times;
  }

  /** Whether the worker has begun to send the bits that it is asked for. */
  public boolean adapts() {
    return levels.equals(COMPRESSED);
  }

  /** Forgets the exchanges so far, and says whether the worker {@link #adapts} from now on. */
  public void restart(boolean adapts) {
    levels = adapts ? COMPRESSED : PLAIN;
    restore(NEW);
  }

  /** Records whether the worker's pushes go to the owners of their slices. */
  public void direct(boolean is) {
    direct = is;
  }

  boolean isDirect() {
    return direct;
  }

  /** Records whether the worker's machine has the memory to train during an exchange. */
  public void allowOverlap(boolean allowed) {
    mayOverlap = allowed;
  }

  public boolean mayOverlap() {
    return mayOverlap;
  }

  /** The seconds that an overlapped round needs for the sake of the worker's copies. */
  public double shortestOverlap() {
    return shortestOverlap;
  }

  public void shortestOverlap(double seconds) {
    shortestOverlap = seconds;
  }

  /** Records the seconds of the worker's copies from and to its device. */
  public void copies(double seconds) {
    copies = seconds;
  }

  /** See {@link Pace#hidden}. */
  double hidden() {
    return plan != null && plan.overlaps() ? Math.max(plan.seconds(), shortestOverlap) : 0;
  }

  /** Takes in an exchange during which nobody waited for another's steps. */
  public void record(Transfer exchange) {
    if (exchange.isPlausible()) {
      changes = changes.after(Objects.requireNonNullElse(times.usual, exchange), exchange.bits());
      times.record(exchange);
    }
  }

  /**
   * Chooses anew for the steps of that run.
   *
   * @param longestStall the steps for which workers rather wait than train on a stale model
   */
  public void replan(RoundPlan run, double longestStall) {
    Transfer known = times.usual;
    double step = run.fastestStep();
    if (known == null || !(step > 0)) {
      return;
    }
    List<Level> levels =
        this.levels.stream().filter(level -> direct || level.bits() != HALF).toList();
    for (int i = 0; i < levels.size(); i++) {
      Level level = levels.get(i);
      if (level.bits() > known.bits() && !changes.mayRise(known) && i + 1 < levels.size()) {
        continue;
      }
      // A guess of a step's latency makes the worker try the next level, which costs little and
      // shows the truth. Beyond that level, a wrong guess could cost much.
      boolean isNext = i + 1 == levels.size() || levels.get(i + 1).bits() <= known.bits();
      double latency = Double.isNaN(times.latency) ? step : times.latency;
      double fixed = isNext ? Math.min(known.seconds(), Math.max(times.computing, latency)) : 0;
      double bytes = (known.seconds() - fixed) * level.bits() / known.bits();
      // No round is shorter than a step, so even the shortest run can give one bit that long.
      double most = Math.max(limit(level, run), level.bits() == 1 ? step : 0);
      if (!(bytes > most * (level.bits() == known.bits() ? MARGIN : 1))) {
        boolean overlapped = plan != null && plan.overlaps();
        double stall = longestStall * step / (overlapped ? MARGIN : 1);
        // The time of an overlapped exchange leaves the copies out.
        plan =
            new LinkPlan(
                level.bits(), fixed + bytes, fixed + bytes + (overlapped ? copies : 0) > stall);
        return;
      }
    }
  }

  /**
   * The seconds that the bytes of an exchange may take. They grow with the length of the run, but
   * little in a direct exchange, where halves of the model lose less than longer rounds do.
   */
  private double limit(Level level, RoundPlan run) {
    double scaled = run.scaled(level.steps());
    return direct
        ? Math.min(scaled, Math.max(level.steps(), MOST_DIRECT_STEPS) * run.fastestStep())
        : scaled;
  }

  /** Null until an exchange and a step have been measured. */
  public @Nullable LinkPlan plan() {
    return plan;
  }

  /** The state to save. */
  public State state() {
    return new State(List.copyOf(times.recent), times.usual, times.latency, changes, plan);
  }

  /** Goes on from a saved state. */
  public void restore(State saved) {
    times.recent.clear();
    times.recent.addAll(saved.recent());
    times.usual = saved.measured();
    times.latency = saved.latency();
    changes = saved.changes();
    plan = saved.plan();
  }
}
