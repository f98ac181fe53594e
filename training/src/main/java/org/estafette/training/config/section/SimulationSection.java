package org.estafette.training.config.section;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.simulation.SimulationPlan;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;
import org.jspecify.annotations.Nullable;

/**
 * {@code estafette.simulation}; times are in seconds.
 *
 * @param lines null if each pair has a link of its own
 * @param parameters that the model stands for; 0 if it stands for itself, and costs no processor
 *     time
 */
public record SimulationSection(
    double latency,
    double bandwidth,
    double serverSeconds,
    double jitter,
    double fixedShare,
    List<SimulationPlan.Death> deaths,
    List<Node> nodes,
    SimulationPlan.@Nullable Lines lines,
    long parameters) {
  /**
   * A machine with one worker that joins the run. Tuning does not know of it.
   *
   * @param speed relative to {@code workers.step-seconds}
   * @param bandwidth bytes per second; 0 for infinite
   * @param upload of its line, in the same unit; null for that of the other machines
   * @param download the same
   */
  public record Node(
      double at,
      double speed,
      double latency,
      double bandwidth,
      @Nullable Double upload,
      @Nullable Double download) {}

  public static final Option<Double> LATENCY =
      seconds("simulation.latency", "Message delay between worker and server.");
  public static final Option<Double> BANDWIDTH =
      Option.number(
          "simulation.bandwidth", 0, Range.atLeast(0), "Bytes per second; 0 for infinite.");
  private static final Option<Double> SERVER_SECONDS =
      seconds("simulation.server-seconds", "Time the server takes per update.");
  private static final Option<Double> PARAMETERS =
      Option.number(
          "simulation.parameters",
          0,
          Range.within(0, 1e13),
          "Parameters of the model that this one stands for, such as 135e6. Tensors then count as"
              + " that large, and exchanges cost the processor time that `dev/bench full-size` has"
              + " measured. 0: the model's own size, at no cost.");

  private static final Option<Double> JITTER =
      Option.number(
          "simulation.jitter",
          0,
          Range.within(0, 10),
          "Standard deviation of the logarithm of step times.");
  private static final Option<Double> FIXED_SHARE =
      Option.number(
          "simulation.fixed-share",
          0,
          Range.within(0, 1),
          "Share of a step's time that a smaller batch does not save.");
  private static final Option<List<SimulationPlan.Death>> DEATHS =
      Option.list(
          "simulation.deaths",
          "a list of { at = seconds >= 0, slot = 0 … workers.count - 1 or that of a node in"
              + " simulation.nodes, downtime = seconds }",
          SimulationSection::death,
          "Workers that die: [{ at = 100, slot = 1, downtime = 20 }], in seconds.");
  private static final Option<List<Node>> NODES =
      Option.list(
          "simulation.nodes",
          "a list of { at = seconds >= 0, speed = a number above 0, latency = seconds >= 0,"
              + " bandwidth, upload or download = bytes per second >= 0 }, each key optional",
          SimulationSection::node,
          "Machines that join, each with its own link and the next slot: [{ at = 60, speed = 0.5,"
              + " latency = 0.025, bandwidth = 2.5e6 }], in seconds. An upload and a download in"
              + " place of the bandwidth give it a line, as in simulation.lines.");

  public static final Keys KEYS =
      new Keys()
          .section("simulation", "In virtual time.")
          .add(LATENCY, BANDWIDTH, SERVER_SECONDS, PARAMETERS, JITTER, FIXED_SHARE, DEATHS, NODES)
          .include(SimulatedLinesSection.KEYS);

  public static SimulationSection read(SectionReader v, int workers) {
    List<SimulationPlan.Death> deaths = v.get(DEATHS);
    List<Node> nodes = v.get(NODES);
    if (deaths.stream().anyMatch(death -> death.slot() >= workers + nodes.size())) {
      throw v.invalid(DEATHS, DEATHS.expected());
    }
    SimulationPlan.Lines lines = SimulatedLinesSection.read(v, workers, nodes);
    if (lines != null && v.get(BANDWIDTH) > 0) {
      throw v.invalid(
          BANDWIDTH,
          "0 in a run with simulation.lines or a node's upload or download, since it gives each"
              + " pair a link of its own; set simulation.lines.upload and"
              + " simulation.lines.download instead");
    }
    if (lines != null && nodes.stream().anyMatch(node -> node.bandwidth() > 0)) {
      throw v.invalid(
          NODES,
          "no bandwidth in a run with simulation.lines or a node's upload or download, since it"
              + " gives each pair a link of its own; give the node an upload and a download"
              + " instead");
    }
    return new SimulationSection(
        v.get(LATENCY),
        v.get(BANDWIDTH),
        v.get(SERVER_SECONDS),
        v.get(JITTER),
        v.get(FIXED_SHARE),
        deaths,
        nodes,
        lines,
        Math.round(v.get(PARAMETERS)));
  }

  /** Whether any link or line has a limit. */
  public static boolean limitsBandwidth(SectionReader v) {
    List<Node> nodes = v.get(NODES);
    return v.get(BANDWIDTH) > 0
        || nodes.stream().anyMatch(node -> node.bandwidth() > 0)
        || SimulatedLinesSection.read(v, 0, nodes) != null;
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

  /** Null if it is not one. */
  private static @Nullable Node node(Object given) {
    if (!(given instanceof Map<?, ?> keys)
        || !Set.of("at", "speed", "latency", "bandwidth", "upload", "download")
            .containsAll(keys.keySet())) {
      return null;
    }
    double upload = number(keys.get("upload"), 0);
    double download = number(keys.get("download"), 0);
    if (!(upload >= 0 && download >= 0)) {
      return null;
    }
    Node node =
        new Node(
            number(keys.get("at"), 0),
            number(keys.get("speed"), 1),
            number(keys.get("latency"), 0),
            number(keys.get("bandwidth"), 0),
            keys.get("upload") == null ? null : upload,
            keys.get("download") == null ? null : download);
    return node.at() >= 0 && node.speed() > 0 && node.latency() >= 0 && node.bandwidth() >= 0
        ? node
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
