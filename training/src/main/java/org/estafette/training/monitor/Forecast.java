package org.estafette.training.monitor;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Predicate;
import org.estafette.algorithm.PeerId;

/**
 * How long a run will still take. Its speed is the sum of the {@linkplain WorkerPace paces} of the
 * workers that train now, so it follows those that join or leave. Thread-safe.
 */
public final class Forecast {
  /** A machine that was slow to start is slow to warm up too, so its first spans are longer. */
  private static final double SPAN_OF_START = 0.25;

  private static final double SPAN_OF_QUICK_START = 2;
  private static final double SPAN_OF_SLOW_START = 8;

  /** Spans grow with the time since the workers changed, so that the figure calms down. */
  private static final double SPAN_OF_ELAPSED = 1 / 3.0;

  /** A span that long holds some validations; a longer one would only hide a change of speed. */
  private static final double SPAN_OF_RUN = 0.1;

  private static final double SPAN_ALWAYS_ALLOWED = 60;

  /** The share of the speed that must come from warm workers before there is a figure. */
  private static final double WARM_SHARE = 2 / 3.0;

  private final Predicate<PeerId> isLocal;
  private final Map<PeerId, Long> pushed = new HashMap<>();
  private final Map<PeerId, WorkerPace> paces = new HashMap<>();
  private ValidationWork validations = ValidationWork.NONE;
  private double now;
  private double began;
  private double changedAt;
  private double shortestSpan = Double.NaN;
  private double longestSpan = SPAN_ALWAYS_ALLOWED;
  private Predicate<WorkerPace> isKnown = WorkerPace::isWarm;
  private boolean settled;
  private boolean ofUntrained;

  /** When the first validation in between began. */
  private double betweenSince = Double.POSITIVE_INFINITY;

  private double validationBegan;

  /** Of the newest validation, in the tokens of {@link ValidationWork}; 0 before the first. */
  private double validationRate;

  /** {@code isLocal} tells whether a worker is on the machine that validates. */
  Forecast(Predicate<PeerId> isLocal) {
    this.isLocal = isLocal;
  }

  /** Does not wait for a steady speed, because the steps get cheaper as the model learns. */
  synchronized void expectSpeedUp() {
    isKnown = WorkerPace::hasSpan;
  }

  /** The first round has been assigned. */
  synchronized void begin(double at) {
    began = at;
  }

  /**
   * A worker has taken steps.
   *
   * @param counted tokens of the round that has just been counted; 0 if none has
   * @param open tokens of its rounds that have not
   */
  synchronized void trained(double at, PeerId worker, long counted, long open) {
    now = at;
    long tokens = pushed.merge(worker, counted, Long::sum) + open;
    WorkerPace pace = paces.get(worker);
    if (pace != null) {
      double span = Math.clamp(SPAN_OF_ELAPSED * (at - changedAt), shortestSpan, longestSpan);
      pace.report(at, tokens, counted > 0, span);
    } else if (!ofUntrained) {
      if (Double.isNaN(shortestSpan)) {
        shortestSpan =
            Math.clamp(SPAN_OF_START * (at - began), SPAN_OF_QUICK_START, SPAN_OF_SLOW_START);
      }
      paces.put(worker, new WorkerPace(at, tokens));
      changedAt = at;
    }
  }

  synchronized void left(double at, PeerId worker) {
    pushed.remove(worker);
    if (paces.remove(worker) != null) {
      changedAt = at;
    }
  }

  /** Sets what the run's validations cost. */
  public synchronized void expect(ValidationWork work) {
    validations = work;
  }

  /**
   * A validation begins.
   *
   * @param untrained whether it is that of the untrained model. It is long and takes cores from the
   *     workers, so their speed is measured only after it
   */
  public synchronized void validating(double at, boolean untrained) {
    validationBegan = at;
    ofUntrained = untrained;

    if (untrained) {
      paces.clear();
    } else {
      betweenSince = Math.min(betweenSince, at);
    }
  }

  /** The validation has ended. */
  public synchronized void validated(double at) {
    if (at > validationBegan) {
      double work = ofUntrained ? validations.first() : validations.each();
      validationRate = work / (at - validationBegan);
    }

    ofUntrained = false;
  }

  /**
   * The seconds until the final model is validated; empty until the speed has settled, while nobody
   * trains, and when no step is left.
   *
   * @param counts with the steps that are not pushed yet
   */
  synchronized OptionalDouble secondsLeft(RunMonitor.Snapshot counts) {
    double all = 0;
    double warm = 0;
    double local = 0;
    for (Map.Entry<PeerId, WorkerPace> each : paces.entrySet()) {
      double rate = each.getValue().tokensPerSecond(now);
      all += rate;
      warm += isKnown.test(each.getValue()) ? rate : 0;
      local += isLocal.test(each.getKey()) ? rate : 0;
    }
    long left = counts.budgetTokens() - counts.tokens();
    // A newcomer makes the figure fall for a while, which is better than none.
    settled = all > 0 && (warm >= WARM_SHARE * all || (settled && warm > 0));
    if (!settled || left <= 0) {
      return OptionalDouble.empty();
    }
    longestSpan = Math.max(SPAN_ALWAYS_ALLOWED, SPAN_OF_RUN * counts.budgetTokens() / all);
    return OptionalDouble.of(seconds(left, all, local, paces.size()));
  }

  /** For so many tokens, if all workers and the local ones take that many per second. */
  private double seconds(long left, double all, double local, int workers) {
    // Two spans after one has begun, the paces show what the validations in between cost.
    double unseen = Math.clamp(1 - (now - betweenSince) / (2 * shortestSpan), 0, 1);
    double between = unseen * validations.during(left, workers);
    // The last one has this machine to itself, and no help from others.
    double alone = Math.max(local, validationRate);
    return (left + between * local / all) / all + validations.last() / (alone > 0 ? alone : all);
  }
}
