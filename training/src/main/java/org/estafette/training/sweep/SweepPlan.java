package org.estafette.training.sweep;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.training.plan.Measure;

/**
 * All that decides the trials of a sweep: {@code sweep.json}.
 *
 * @param directory where the sweep was started, and where relative paths begin
 * @param arguments the options that every trial gets
 * @param ranges as they were typed
 * @param seed of the search
 * @param real whether trials are runs of {@code train}, and not of {@code simulate}
 */
public record SweepPlan(
    String directory,
    List<String> arguments,
    List<String> ranges,
    long seed,
    boolean real,
    Measure metric,
    Budget budget) {
  /** The same with another budget. */
  public SweepPlan with(Budget other) {
    return new SweepPlan(directory, arguments, ranges, seed, real, metric, other);
  }

  /** The same with those of the options that it lacks. */
  public SweepPlan withArguments(List<String> more) {
    List<String> all =
        Stream.concat(arguments.stream(), more.stream().filter(word -> !arguments.contains(word)))
            .toList();
    return new SweepPlan(directory, all, ranges, seed, real, metric, budget);
  }

  /** The ranges, parsed. */
  public SearchSpace space() {
    return SearchSpace.of(ranges, seed);
  }

  /** Such as "20 trials in virtual time, seed 1, by validation loss". */
  public String describe() {
    return budget.describe()
        + (real ? ", real runs" : ", in virtual time")
        + ", seed "
        + seed
        + ", ranked by "
        + metric.label();
  }
}
