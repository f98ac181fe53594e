package org.estafette.lab.reproduce;

import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Runs with rewards that differ only in their seeds. Means are geometric, as times are compared by
 * ratios.
 */
record RewardRuns(List<TimeToScore> runs) {
  double seconds() {
    return mean(TimeToScore::seconds);
  }

  double answers() {
    return mean(TimeToScore::answers);
  }

  /** The runs that ended below the score, and count with their whole time. */
  long missed() {
    return runs.stream().filter(run -> !run.reached()).count();
  }

  /** The standard error of {@link #seconds}, as a share of it; NaN for one run. */
  double error() {
    double mean = seconds();
    double squares =
        runs.stream().mapToDouble(run -> Math.pow(Math.log(run.seconds() / mean), 2)).sum();
    return Math.sqrt(squares / runs.size() / (runs.size() - 1));
  }

  private double mean(ToDoubleFunction<TimeToScore> value) {
    return Math.exp(runs.stream().mapToDouble(value).map(Math::log).average().orElseThrow());
  }
}
