package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.BRIEF_RISE;
import static org.estafette.algorithm.scheduler.Constants.FILL;
import static org.estafette.algorithm.scheduler.Constants.FIRST_PAUSE;
import static org.estafette.algorithm.scheduler.Constants.LEAST_LATE;
import static org.estafette.algorithm.scheduler.Constants.MARGIN;
import static org.estafette.algorithm.scheduler.Constants.ONE_BIT_STEPS;
import static org.estafette.algorithm.scheduler.Constants.SHARE_OF_COPIES;
import static org.estafette.algorithm.scheduler.Constants.SLACK;
import static org.estafette.algorithm.scheduler.Constants.USUAL_FACTOR;

import java.util.List;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.Level;
import org.jspecify.annotations.Nullable;

/**
 * Chooses compression and overlap for one worker from the measured times of its link, and adapts
 * when they change. It takes the first of the {@link Levels} whose transfer is short enough.
 * Processor time counts only towards the length of rounds.
 */
public final class Link {

  /**
   * The recent changes of the bits, by which failed rises back off. Links let short bursts through
   * at once, so small exchanges can overstate the bandwidth.
   *
   * @param rose whether the latest change was to more bits
   * @param since the exchanges since that change
   * @param pause the exchanges that must pass before the bits may rise, unless the link gets much
   *     faster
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
      long next = rose && since < BRIEF_RISE ? BRIEF_RISE * Math.max(BRIEF_RISE, pause) : 0;
      return new Changes(false, 0, next, promise);
    }

    boolean mayRise(Transfer now) {
      return rose || since >= pause || 2 * now.seconds() < promise;
    }
  }

  /** The state that a simulation saves. */
  public record State(
      List<Double> recent,
      @Nullable Transfer measured,
      double latency,
      Changes changes,
      @Nullable LinkPlan plan) {}

  private static final State NEW =
      new State(List.of(), null, Double.NaN, new Changes(false, 0, 0, 0), null);

  public final LinkTimes times;
  private boolean adapts;
  private Changes changes = NEW.changes();
  private @Nullable LinkPlan plan;

  /** Every simulated worker can overlap, so this is not saved. */
  private boolean mayOverlap = true;

  private double shortestOverlap;

  /** The seconds of a round, as the latest plan of long rounds has assumed them. */
  private double round;

  private boolean mayFollow;

  /** Whether the worker has been asked to compress although its link is fast enough for float32. */
  private boolean asked;

  /** The consecutive plans at which a follower's exchanges took far longer than the others'. */
  private int slowRounds;

  /** Whether the latest exchange was direct. A simulation with such exchanges is never saved. */
  private boolean direct;

  /** The seconds that the worker's copies add to an exchange that it does not overlap. */
  private double copies;

  public Link(LinkTimes times) {
    this.times = times;
  }

  /** Whether the worker has begun to send the bits that it is asked for. */
  public boolean adapts() {
    return adapts;
  }

  /** Forgets the exchanges so far, and says whether the worker {@link #adapts} from now on. */
  public void restart(boolean compresses) {
    LinkPlan followed = compresses && follows() ? plan : null;
    adapts = compresses;
    asked &= compresses;
    restore(NEW);
    plan = followed;
  }

  /** Records whether the worker can compress on a fast link, for the sake of long rounds. */
  public void allowFollowing(boolean allowed) {
    mayFollow = allowed;
    asked &= allowed;
  }

  /** Whether the worker sends the others' fragments, although its own link is fast. */
  public boolean follows() {
    return asked && takesTurns();
  }

  /** Whether the worker is to send the fragments of long rounds. */
  boolean takesTurns() {
    return plan != null && plan.level().isLong();
  }

  /** Adopts the others' plan, since the answers to this worker may wait for their exchanges. */
  void follow(LinkPlan usual) {
    Transfer own = times.usual;
    boolean slow =
        adapts && own != null && own.seconds() > USUAL_FACTOR * Math.max(usual.seconds(), round);
    slowRounds = slow ? slowRounds + 1 : 0;
    // A link that has become slow needs a plan of its own.
    asked = slowRounds < FIRST_PAUSE;
    plan = usual;
  }

  /** Records whether the worker takes part in the direct exchange. */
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

  /** The fewest seconds of an overlapped round that make up for the worker's copies. */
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

  /** Records an exchange whose time includes no wait for another worker's steps. */
  public void record(Transfer exchange) {
    if (exchange.isPlausible()) {
      changes = changes.after(Objects.requireNonNullElse(times.usual, exchange), exchange.bits());
      times.record(exchange);
    }
  }

  /**
   * Whether short rounds would cost this worker much: if its copies take a notable part of a step,
   * or if it could not wait for an exchange of 8 bits.
   */
  boolean isCostly(double step) {
    Transfer known = times.usual;
    double margin = takesTurns() ? MARGIN * MARGIN : 1;
    boolean copiesMuch = margin * copies > SHARE_OF_COPIES * step;
    if (asked || known == null) {
      return asked && copiesMuch;
    }
    if (!adapts) {
      // The copies are an estimate, which a measured exchange can refute.
      return copiesMuch && known.seconds() > SHARE_OF_COPIES * step;
    }
    double further = bytes(known, step) * Math.max(0, Byte.SIZE / known.bits() - 1);
    return copiesMuch || margin * (known.seconds() + further) > SLACK * step;
  }

  /**
   * Chooses bits and overlap for short rounds, which send whole models if the link allows.
   *
   * @param longestStall the steps for which workers rather wait than train on a stale model
   */
  void planShortRounds(RoundPlan run, double longestStall) {
    double step = run.fastestStep();
    boolean overlapped = plan != null && plan.overlaps();
    List<Level> levels = adapts ? Levels.SHORT : List.of(Level.PLAIN);
    LinkPlan chosen =
        choose(levels, step, level -> step * (level.bits() == 1 ? ONE_BIT_STEPS : FILL));
    if (chosen != null) {
      double stall = longestStall * step / (overlapped ? MARGIN : 1);
      // The time of an overlapped exchange leaves the copies out.
      boolean overlaps = chosen.seconds() + (overlapped ? copies : 0) > stall;
      plan = new LinkPlan(chosen.level(), chosen.seconds(), overlaps);
    } else if (takesTurns()) {
      plan = null;
    }
  }

  /**
   * Chooses bits and fragments for long rounds, which send one fragment per round.
   *
   * @param cycle the steps in which each fragment should be sent once
   */
  void planLongRounds(RoundPlan run, double cycle) {
    Transfer known = times.usual;
    double step = run.fastestStep();
    if (known == null) {
      return;
    }
    // Smaller fragments would not shorten the latency, so a round must outlast it.
    double latency = asked || !adapts ? 0 : known.seconds() - bytes(known, 0);
    round = step * Math.ceil(Math.max(1, Math.max(shortestOverlap, latency) / step - SLACK));
    asked |= !adapts && mayFollow && known.seconds() - times.computing <= round;
    if (!adapts && !asked) {
      planShortRounds(run, SLACK);
      return;
    }
    List<Level> levels = Levels.ofLongRounds(run, cycle, copies, round);
    plan = choose(levels, Math.min(SLACK * step, LEAST_LATE), _ -> FILL * round);
  }

  /**
   * The transfer time of a whole model in two bits, there and back, in seconds; 0 if the link needs
   * no compression, or has not been measured.
   */
  double bulk(double step) {
    Transfer known = times.usual;
    return known == null || !adapts || asked
        ? 0
        : bytes(known, Math.min(step, LEAST_LATE)) * 2 / known.bits();
  }

  /**
   * The seconds of an exchange that depend on its size, so without latency and processor time.
   *
   * @param guess the seconds to assume if the latency is not known yet
   */
  private double bytes(Transfer known, double guess) {
    double latency = Double.isNaN(times.latency) ? guess : times.latency;
    return Math.max(0, known.seconds() - Math.max(times.computing, latency));
  }

  /**
   * An overlapped plan with the first level whose transfer stays within its limit, or else with the
   * last level; null until an exchange and a step have been measured.
   *
   * @param guess the seconds to assume if the latency is not known yet
   */
  private @Nullable LinkPlan choose(
      List<Level> levels, double guess, ToDoubleFunction<Level> limit) {
    Transfer known = times.usual;
    if (known == null || !(guess > 0)) {
      return null;
    }
    for (int i = 0; ; i++) {
      Level level = levels.get(i);
      double bits = level.perParameter();
      boolean last = i + 1 == levels.size();
      if (bits > known.bits() && !changes.mayRise(known) && !last) {
        continue;
      }
      // A guessed latency only justifies trying the next level, which costs little and measures the
      // latency. For higher levels, a wrong guess could cost much.
      boolean isNext = last || levels.get(i + 1).perParameter() <= known.bits();
      double fixed = isNext ? known.seconds() - bytes(known, guess) : 0;
      double bytes = (known.seconds() - fixed) * bits / known.bits();
      if (last || !(bytes > limit.applyAsDouble(level) * (bits == known.bits() ? MARGIN : 1))) {
        return new LinkPlan(level, fixed + bytes, true);
      }
    }
  }

  /** Null until an exchange and a step have been measured. */
  public @Nullable LinkPlan plan() {
    return plan;
  }

  public State state() {
    return new State(List.copyOf(times.recent), times.usual, times.latency, changes, plan);
  }

  public void restore(State saved) {
    times.recent.clear();
    times.recent.addAll(saved.recent());
    times.usual = saved.measured();
    times.latency = saved.latency();
    changes = saved.changes();
    plan = saved.plan();
  }
}
