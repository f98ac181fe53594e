package org.estafette.training.feature.regions;

import java.util.List;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.section.RunKeys;
import org.estafette.training.config.section.WorkersSection;

/**
 * {@code estafette.regions}, and {@code estafette.simulation.regions}.
 *
 * @param names of the regions; empty if a real run has none
 * @param local those whose servers and workers {@code train} starts; empty for the default
 * @param join the region of a node's workers; empty for none
 * @param serve whether that node offers to be the region's server
 * @param count of the regions, named or simulated
 * @param servers whether each region has a server, in a simulation at least
 * @param pushes K, the workers' pushes per push of their region
 * @param merge α
 */
public record RegionsSection(
    List<String> names,
    List<String> local,
    String join,
    boolean serve,
    int count,
    boolean servers,
    int pushes,
    double merge,
    double rate,
    double momentum) {
  /** The exchanges of each region in a run, beyond which more were measured to gain little. */
  private static final int EXCHANGES = 64;

  private static final int USUAL_PUSHES = 32;

  private static final String NAME = "[A-Za-z0-9_-]{1,24}";
  private static final String NAME_LIST = "a list of names of up to 24 letters, digits, - and _";

  private static final Option<List<String>> NAMES =
      names("regions.names", "The regions, such as [eu, us]; --regions sets this.");
  private static final Option<List<String>> LOCAL =
      names(
          "regions.local",
          "The regions that `train` starts itself. Empty: the first if other machines can join,"
              + " otherwise all.");
  private static final Option<String> JOIN =
      Option.text("regions.join", "", "The region of a node's workers; `node --region` sets this.")
          .in(Scope.MACHINE);
  private static final Option<Boolean> SERVE =
      Option.flag(
              "regions.serve",
              false,
              "The node is also that region's server; `node --region-server` sets both.")
          .in(Scope.MACHINE);
  private static final Option<Integer> PUSHES =
      Option.integer(
              "regions.pushes",
              USUAL_PUSHES,
              Range.atLeast(1),
              "Workers' pushes per push of their region.")
          .in(Scope.ADJUSTABLE);
  private static final Option<Double> MERGE =
      Option.number(
              "regions.merge",
              0.25,
              Range.within(0, 1),
              "Share of the run's model in the region's when they are merged.")
          .in(Scope.ADJUSTABLE);
  private static final Option<Double> RATE =
      Option.number(
          "regions.rate", 1, Range.above(0), "Outer learning rate for the regions' pushes.");
  private static final Option<Double> MOMENTUM =
      Option.number("regions.momentum", 0.5, Range.below(0, 1), "Their outer momentum.");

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
          "Give each region its own server, as regions.names does. Only \"async\".");

  public static final Keys KEYS =
      new Keys()
          .section(
              "regions",
              "A server for each region (HALoS, extensions/regions/README.md). Only \"async\".")
          .add(NAMES, LOCAL, JOIN, SERVE, PUSHES, MERGE, RATE, MOMENTUM)
          .section(
              "simulation.regions",
              "Workers in several regions: latency and bandwidth are those between regions.")
          .add(COUNT, SERVERS);

  private static Option<List<String>> names(String key, String meaning) {
    return Option.list(
        key,
        NAME_LIST,
        given -> given instanceof String name && name.matches(NAME) ? name : null,
        meaning);
  }

  public static RegionsSection of(RunConfig config) {
    return config.section(RegionsSection.class);
  }

  public static RegionsSection read(SectionReader v) {
    int workers = v.get(WorkersSection.COUNT);
    List<String> names = v.get(NAMES);
    if (Set.copyOf(names).size() < names.size() || names.size() > PeerId.MAX_SUBSERVERS) {
      throw v.invalid(NAMES, "different names, and at most " + PeerId.MAX_SUBSERVERS);
    }
    boolean servers = v.get(SERVERS);
    boolean async = v.get(RunKeys.STRATEGY).equals("async");
    if (servers && !async) {
      throw v.invalid(SERVERS, "false, or strategy = async");
    }
    if (!names.isEmpty() && !async) {
      throw v.invalid(NAMES, "none, or strategy = async: no server of a region waits for a round");
    }
    List<String> local = v.get(LOCAL);
    if (!names.isEmpty() && !names.containsAll(local)) {
      throw v.invalid(LOCAL, "some of regions.names = " + names);
    }
    int count = v.get(COUNT.atMost(workers));
    if (!names.isEmpty() && count != 1 && count != names.size()) {
      throw v.invalid(COUNT, "the " + names.size() + " of regions.names, or no value");
    }
    return new RegionsSection(
        names,
        names.stream().filter(local::contains).toList(),
        v.get(JOIN),
        v.get(SERVE),
        names.isEmpty() ? count : names.size(),
        servers || !names.isEmpty(),
        v.get(PUSHES),
        v.get(MERGE),
        v.get(RATE),
        v.get(MOMENTUM));
  }

  /**
   * The {@link #pushes} that suit a run of that length. A short run gets fewer, so that the slow
   * link is crossed about as often as in a longer one.
   *
   * @param steps of all workers together
   * @param round steps in a worker's push
   */
  public int pushesFor(long steps, int round) {
    return Math.clamp(Math.round((double) steps / round / count / EXCHANGES), 1, USUAL_PUSHES);
  }

  public boolean enabled() {
    return !names.isEmpty();
  }

  public String setting() {
    return enabled() ? "--regions " + String.join(",", names) : "simulation.regions.servers = true";
  }
}
