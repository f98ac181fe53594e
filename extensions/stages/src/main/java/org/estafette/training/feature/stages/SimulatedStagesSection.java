package org.estafette.training.feature.stages;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.section.SimulationSection;
import org.estafette.training.config.section.WorkersSection;

/**
 * {@code estafette.simulation.stages}. Each list has a value for every machine of a chain.
 *
 * @param chains how many of the first workers are chains; 0 in a run without stages
 * @param bandwidths in bytes per second; 0 for infinite
 * @param latencies in seconds
 */
public record SimulatedStagesSection(
    int chains, List<Double> speeds, List<Double> bandwidths, List<Double> latencies) {
  private static final Option<Optional<Integer>> CHAINS =
      Option.integer(
              "simulation.stages.chains",
              1,
              Range.atLeast(1),
              "How many of the first workers are chains; the others hold the whole model.")
          .or("all");
  private static final Option<List<Double>> SPEEDS =
      Option.numbers(
          "simulation.stages.speeds",
          Range.within(1e-6, 1e6),
          "Speed of each machine, as a multiple of its worker's. Empty: 1.");
  private static final Option<List<Double>> BANDWIDTHS =
      Option.numbers(
          "simulation.stages.bandwidths",
          Range.atLeast(0),
          "Bytes per second of each machine's line; 0 for infinite. Empty: simulation.bandwidth.");
  private static final Option<List<Double>> LATENCIES =
      Option.numbers(
          "simulation.stages.latencies",
          Range.atLeast(0),
          "Seconds that a message takes on each machine's line. Empty: simulation.latency.");

  static final Keys KEYS =
      new Keys()
          .section("simulation.stages", "The machines of each chain, with --stages.")
          .add(CHAINS, SPEEDS, BANDWIDTHS, LATENCIES);

  static SimulatedStagesSection read(SectionReader v) {
    int workers = v.get(WorkersSection.COUNT);
    int count = StagesSection.count(v);
    int stages = count > 1 ? count : 0;
    int chains = v.get(CHAINS).orElse(workers);
    if (stages > 0 && chains > workers) {
      throw v.invalid(CHAINS, "at most workers.count = " + workers);
    }
    return new SimulatedStagesSection(
        stages > 0 ? chains : 0,
        each(v, SPEEDS, stages, 1),
        each(v, BANDWIDTHS, stages, v.get(SimulationSection.BANDWIDTH)),
        each(v, LATENCIES, stages, v.get(SimulationSection.LATENCY)));
  }

  private static List<Double> each(
      SectionReader v, Option<List<Double>> option, int stages, double usual) {
    List<Double> given = v.get(option);
    if (stages > 0 && !given.isEmpty() && given.size() != stages) {
      throw v.invalid(option, "one for each of the " + stages + " stages, or none");
    }
    return given.isEmpty() ? Collections.nCopies(stages, usual) : given;
  }
}
