package org.estafette.actor.config;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;

/**
 * {@code estafette.simulation.regions}.
 *
 * @param servers whether each region has a server
 * @param pushes K, the workers' pushes per push of their region
 * @param merge α
 */
public record RegionsSection(
    int count, boolean servers, int pushes, double merge, double rate, double momentum) {
  private static final Option<Integer> COUNT =
      Option.integer(
          "simulation.regions.count",
          1,
          Range.atLeast(1),
          "At most workers.count. The server is in the first one.");
  private static final Option<Boolean> SERVERS =
      Option.flag(
          "simulation.regions.servers",
          false,
          "Give each region its own server (HALoS, docs/tuning.md). Only \"async\".");
  private static final Option<Integer> PUSHES =
      Option.integer(
          "simulation.regions.pushes",
          32,
          Range.atLeast(1),
          "Workers' pushes per push of their region.");
  private static final Option<Double> MERGE =
      Option.number(
          "simulation.regions.merge",
          0.25,
          Range.within(0, 1),
          "Share of the run's model in the region's when they are merged.");
  private static final Option<Double> RATE =
      Option.number(
          "simulation.regions.rate",
          1,
          Range.above(0),
          "Outer learning rate for the regions' pushes.");
  private static final Option<Double> MOMENTUM =
      Option.number("simulation.regions.momentum", 0.5, Range.below(0, 1), "Their outer momentum.");

  static final Keys KEYS =
      new Keys()
          .section(
              "simulation.regions",
              "Workers in several regions: latency and bandwidth are those between regions.")
          .add(COUNT, SERVERS, PUSHES, MERGE, RATE, MOMENTUM);

  static RegionsSection read(SectionReader v, int workers) {
    boolean servers = v.get(SERVERS);
    if (servers && !v.get(RunConfig.STRATEGY).equals("async")) {
      throw v.invalid(SERVERS, "false, or strategy = async");
    }
    return new RegionsSection(
        v.get(COUNT.atMost(workers)),
        servers,
        v.get(PUSHES),
        v.get(MERGE),
        v.get(RATE),
        v.get(MOMENTUM));
  }
}
