package org.estafette.actor.config;

import java.util.List;
import java.util.Map;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.simulation.SimulationPlan;
import org.jspecify.annotations.Nullable;

/** {@code estafette.simulation}; times are in seconds. */
public record SimulationSection(
    double latency,
    double bandwidth,
    double serverSeconds,
    double jitter,
    List<SimulationPlan.Death> deaths,
    SimulatedStagesSection stages) {
  private static final Option<Double> LATENCY =
      seconds("simulation.latency", "Message delay between worker and server.");
  private static final Option<Double> BANDWIDTH =
      Option.number(
          "simulation.bandwidth", 0, Range.atLeast(0), "Bytes per second; 0 for infinite.");
  private static final Option<Double> SERVER_SECONDS =
      seconds("simulation.server-seconds", "Time the server takes per update.");
  private static final Option<Double> JITTER =
      Option.number(
          "simulation.jitter",
          0,
          Range.within(0, 10),
          "Standard deviation of the logarithm of step times.");
  private static final Option<List<SimulationPlan.Death>> DEATHS =
      Option.list(
          "simulation.deaths",
          "a list of { at = seconds >= 0, slot = 0 … workers.count - 1, downtime = seconds }",
          SimulationSection::death,
          "Workers that die: [{ at = 100, slot = 1, downtime = 20 }], in seconds.");

  static final Keys KEYS =
      new Keys()
          .section("simulation", "In virtual time.")
          .add(LATENCY, BANDWIDTH, SERVER_SECONDS, JITTER, DEATHS)
          .include(RegionsSection.SIMULATED_KEYS)
          .include(SimulatedStagesSection.KEYS);

  static SimulationSection read(SectionReader v, int workers) {
    List<SimulationPlan.Death> deaths = v.get(DEATHS);
    if (deaths.stream().anyMatch(death -> death.slot() >= workers)) {
      throw v.invalid(DEATHS, DEATHS.expected());
    }
    return new SimulationSection(
        v.get(LATENCY),
        v.get(BANDWIDTH),
        v.get(SERVER_SECONDS),
        v.get(JITTER),
        deaths,
        SimulatedStagesSection.read(v, workers, v.get(BANDWIDTH), v.get(LATENCY)));
  }

  private static Option<Double> seconds(String name, String meaning) {
    return Option.duration(name, "0s", Range.atLeast(0), meaning).map(time -> time.toNanos() / 1e9);
  }

  /** Null if it is not one. */
  private static SimulationPlan.@Nullable Death death(Object given) {
    if (!(given instanceof Map<?, ?> keys)) {
      return null;
    }
    double at = number(keys.get("at"), Double.NaN);
    double slot = number(keys.get("slot"), Double.NaN);
    double downtime = number(keys.get("downtime"), Double.POSITIVE_INFINITY);
    return at >= 0 && slot >= 0 && slot % 1 == 0 && downtime >= 0
        ? new SimulationPlan.Death(at, (int) slot, downtime)
        : null;
  }

  /** NaN if it is not one. */
  private static double number(@Nullable Object given, double ifMissing) {
    try {
      return given == null ? ifMissing : Double.parseDouble(given.toString());
    } catch (NumberFormatException e) {
      return Double.NaN;
    }
  }
}
