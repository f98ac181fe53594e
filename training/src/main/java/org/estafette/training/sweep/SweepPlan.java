package org.estafette.training.sweep;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.training.plan.Measure;
import org.jspecify.annotations.Nullable;

/**
 * All that decides the trials of a sweep: {@code sweep.json}.
 *
 * @param directory where the sweep was started, and where relative paths begin
 * @param arguments the options that every trial gets
 * @param ranges as they were typed
 * @param seed of the search
 * @param real whether trials are runs of {@code train}, and not of {@code simulate}
 * @param experiment null for a random search
 */
public record SweepPlan(
    String directory,
    List<String> arguments,
    List<String> ranges,
    long seed,
    boolean real,
    Measure metric,
    Budget budget,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ExperimentDesign experiment) {
  public SweepPlan with(Budget other) {
    return new SweepPlan(directory, arguments, ranges, seed, real, metric, other, experiment);
  }

  public SweepPlan with(ExperimentDesign other) {
    Budget all = new Budget((int) other.size(), null);
    return new SweepPlan(directory, arguments, ranges, seed, real, metric, all, other);
  }

  /** A copy that also has those of these options that this plan lacks. */
  public SweepPlan withArguments(List<String> more) {
    List<String> all =
        Stream.concat(arguments.stream(), more.stream().filter(word -> !arguments.contains(word)))
            .toList();
    return new SweepPlan(directory, all, ranges, seed, real, metric, budget, experiment);
  }

  /** The ranges, parsed. */
  public SearchSpace space() {
    return SearchSpace.of(ranges, seed);
  }

  /** The experiment, or else the ranges. */
  public Design design() {
    return experiment == null ? space() : experiment;
  }

  /** Such as "20 trials in virtual time, seed 1, by validation loss". */
  public String describe() {
    return budget.describe()
        + (real ? ", real runs" : ", in virtual time")
        + (experiment == null || experiment.seeds() == 1
            ? ", seed " + seed
            : ", seeds " + seed + " to " + (seed + experiment.seeds() - 1))
        + ", ranked by "
        + metric.label();
  }
}
