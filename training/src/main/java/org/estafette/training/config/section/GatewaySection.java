package org.estafette.training.config.section;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.gateway}: what the user asks for. The run's folder records the port and the
 * addresses that follow from it.
 *
 * @param hosts the addresses for invitations, as written; empty for those of this machine
 * @param port empty for "auto"
 * @param bindHost the address to listen at; 0.0.0.0 stands for all, also those of IPv6
 * @param members whether the run's own invitation lets its holders become members
 * @param machines whether paired machines can join, at a port of their own
 * @param machinesDirect whether they may become members
 * @param awaitMachines how long the run's start waits for them
 */
public record GatewaySection(
    boolean enabled,
    List<String> hosts,
    OptionalInt port,
    String bindHost,
    Direct direct,
    boolean members,
    boolean machines,
    boolean machinesDirect,
    Duration awaitMachines) {
  /** The port that "auto" tries first, and that of an address without one. */
  public static final int DEFAULT_PORT = 25443;

  /** Where a node that has the right to be a member of the cluster becomes one. */
  public enum Direct {
    /** If the addresses are private, because only the gateway is built to face the internet. */
    PRIVATE,
    ALWAYS,
    NEVER
  }

  static final Option<Boolean> ENABLED =
      Option.flag("gateway.enabled", false, "Accept nodes with an invitation: `train --invite`.");
  private static final Option<String> HOST =
      Option.text(
              "gateway.host",
              "",
              "Addresses in the invitation, separated by commas: HOST, HOST:PORT, or the https://"
                  + " URL of a reverse proxy. Empty: those of this machine.")
          .in(Scope.MACHINE);
  private static final Option<OptionalInt> PORT =
      ClusterSection.portOrAuto(
              "gateway.port",
              "\"auto\": "
                  + DEFAULT_PORT
                  + ", or a free one if that is taken; 0: a free one. A resumed run keeps its"
                  + " port.")
          .in(Scope.MACHINE);
  private static final Option<String> BIND_HOST =
      Option.text("gateway.bind-host", "0.0.0.0", "Address to listen at; 0.0.0.0 stands for all.")
          .in(Scope.MACHINE);
  private static final Option<Direct> DIRECT =
      Option.choice(
          "gateway.direct",
          Direct.PRIVATE,
          "Where an invited node that may be a member becomes one: at a \"private\" address,"
              + " \"always\" or \"never\".");

  private static final Option<Boolean> MEMBERS =
      Option.flag(
              "gateway.members",
              false,
              "The run's invitation makes members, which can do all that the coordinator can, and"
                  + " not guests: `train --members`.")
          .in(Scope.MACHINE);

  private static final Option<Boolean> MACHINES =
      Option.flag("gateway.machines", false, "Accept the paired machines: `train --machines`.")
          .in(Scope.MACHINE);
  private static final Option<Boolean> MACHINES_DIRECT =
      Option.flag(
              "gateway.machines-direct",
              false,
              "Paired machines that have --route direct become members, with all that SECURITY.md"
                  + " says of those. The run then also has an invitation.")
          .in(Scope.MACHINE);

  private static final Option<Duration> AWAIT_MACHINES =
      Option.duration(
              "gateway.await-machines",
              "0s",
              Range.atLeast(0),
              "The run stays paused until the paired machines that are waiting have joined, but no"
                  + " longer than this. A sweep sets 10m.")
          .in(Scope.MACHINE);

  public static final Keys KEYS =
      new Keys()
          .section("gateway", "The TLS port for invited nodes (docs/machines.md).")
          .add(
              ENABLED,
              HOST,
              PORT,
              BIND_HOST,
              DIRECT,
              MEMBERS,
              MACHINES,
              MACHINES_DIRECT,
              AWAIT_MACHINES);

  public static GatewaySection read(SectionReader v) {
    List<String> hosts =
        Arrays.stream(v.get(HOST).split(",")).map(String::strip).filter(a -> !a.isEmpty()).toList();

    boolean machinesDirect = v.get(MACHINES_DIRECT) && v.get(MACHINES);
    // Members need the address that a run chooses for its invitation.
    return new GatewaySection(
        v.get(ENABLED) || machinesDirect,
        hosts,
        v.get(PORT),
        v.get(BIND_HOST),
        v.get(DIRECT),
        v.get(MEMBERS),
        v.get(MACHINES),
        machinesDirect,
        v.get(AWAIT_MACHINES));
  }

  /** Whether invited or paired machines can join. */
  public boolean open() {
    return enabled || machines;
  }

  /** Whether the run's start waits for the paired machines. */
  public boolean awaitsMachines() {
    return machines && awaitMachines.isPositive();
  }
}
