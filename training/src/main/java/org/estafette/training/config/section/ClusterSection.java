package org.estafette.training.config.section;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/** {@code estafette.cluster}. */
public record ClusterSection(
    String host,
    int port,
    String bindHost,
    OptionalInt bindPort,
    String join,
    Duration timeout,
    Duration leaveWithin,
    boolean quickDetection,
    Survivors survivors,
    Duration rejoinWithin,
    Duration takeoverAfter) {
  /** Which side of a partition continues. */
  public enum Survivors {
    SERVER,
    MAJORITY,
    OLDEST;

    /** As in the configuration. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static final Range PORTS = Range.within(0, 65535);

  private static final Option<String> HOST =
      Option.text(
          "cluster.host",
          "127.0.0.1",
          "Address of this node's control messages, as others reach it.");
  private static final Option<Integer> PORT =
      Option.integer("cluster.port", 0, PORTS, "0: a free one.");
  private static final Option<String> BIND_HOST =
      Option.text("cluster.bind-host", "", "Address to bind to, if different (NAT, containers).");
  private static final Option<OptionalInt> BIND_PORT =
      portOrAuto("cluster.bind-port", "\"auto\": as port.");
  private static final Option<String> JOIN =
      Option.text(
          "cluster.join", "", "Where to look for a running cluster. Empty: `train` does not look.");
  private static final Option<Duration> TIMEOUT =
      Option.duration(
          "cluster.timeout",
          "60s",
          Range.above(0),
          "Timeout for joining, except with `node --stay`; at least 10m for the workers of"
              + " `--processes`.");
  private static final Option<Duration> LEAVE_WITHIN =
      Option.duration(
          "cluster.leave-within",
          "10s",
          Range.atLeast(0),
          "How long a node may take to submit its round after SIGTERM.");
  private static final Option<Duration> REJOIN_WITHIN =
      Option.duration(
          "cluster.rejoin-within",
          "24h",
          Range.atLeast(0),
          "How long a node that has lost its run tries to join it again. 0: it exits.");
  private static final Option<Duration> TAKEOVER_AFTER =
      Option.duration(
          "cluster.takeover-after",
          "10s",
          Range.atLeast(3),
          "How long the coordinator's heartbeats in the run's folder may stop before a task or a"
              + " standby replaces it. Raise it if checkpoints stall a shared file system.");
  private static final Option<Boolean> QUICK_DETECTION =
      Option.choice(
              "cluster.failure-detection",
              "patient",
              List.of("patient", "quick"),
              "\"patient\" (about 20 s) or \"quick\" (5 s). The same on all nodes.")
          .map("quick"::equals);
  private static final Option<Survivors> SURVIVORS =
      Option.choice(
              "cluster.survivors",
              "server",
              List.of("server", "majority", "oldest"),
              "Which side of a partition continues: that of the \"server\", the \"majority\", or"
                  + " that of the \"oldest\" node, which started the cluster. The same on all"
                  + " nodes.")
          .map(name -> Survivors.valueOf(name.toUpperCase(Locale.ROOT)));

  public static final Keys KEYS =
      new Keys()
          .section("cluster", "Set on each node (docs/cluster.md).")
          .add(
              HOST,
              PORT,
              BIND_HOST,
              BIND_PORT,
              JOIN,
              TIMEOUT,
              LEAVE_WITHIN,
              REJOIN_WITHIN,
              TAKEOVER_AFTER,
              QUICK_DETECTION,
              SURVIVORS)
          .scope("cluster", Scope.MACHINE);

  /** A port that is empty for "auto", its default. */
  static Option<OptionalInt> portOrAuto(String name, String meaning) {
    return Option.integer(name, 0, PORTS, meaning)
        .or("auto")
        .map(port -> port.map(OptionalInt::of).orElse(OptionalInt.empty()));
  }

  public static ClusterSection read(SectionReader v) {
    return new ClusterSection(
        v.get(HOST),
        v.get(PORT),
        v.get(BIND_HOST),
        v.get(BIND_PORT),
        v.get(JOIN),
        v.get(TIMEOUT),
        v.get(LEAVE_WITHIN),
        v.get(QUICK_DETECTION),
        v.get(SURVIVORS),
        v.get(REJOIN_WITHIN),
        v.get(TAKEOVER_AFTER));
  }
}
