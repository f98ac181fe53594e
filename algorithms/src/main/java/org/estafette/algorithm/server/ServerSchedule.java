package org.estafette.algorithm.server;

import java.util.Optional;
import org.estafette.algorithm.PeerId;

/**
 * What a driver tells a server's scheduler besides the messages, and asks of it. A user's own
 * server has no scheduler, and nothing happens then.
 */
public final class ServerSchedule {
  private ServerSchedule() {}

  private static Optional<ParameterServer> inner(Server server) {
    return ForwardingServer.innermost(server) instanceof ParameterServer inner
        ? Optional.of(inner)
        : Optional.empty();
  }

  private static Optional<Lockstep> lockstep(Server server) {
    return inner(server).map(own -> own.pacing instanceof Lockstep rounds ? rounds : null);
  }

  /**
   * Keeps a synchronous server from beginning a round while further workers are awaited, or lets
   * it; other servers have no common start. Send {@code PeersChanged} after letting it.
   */
  public static void holdStart(Server server, boolean hold) {
    lockstep(server).ifPresent(rounds -> rounds.holdStart(hold));
  }

  /**
   * Has a synchronous server split the last steps so that no worker trains a round alone while
   * others are live, as a server requires that may see only sums.
   */
  public static void requireSeveralWorkers(Server server) {
    lockstep(server).orElseThrow().splitEvenly();
  }

  /** Says what the processors of a worker and of the server take for an exchange. */
  public static void computes(Server server, PeerId worker, double seconds) {
    inner(server)
        .map(own -> own.workers.find(worker))
        .ifPresent(known -> known.link().times.computes(seconds));
  }

  /** Whether a worker compresses only because the run takes long rounds. */
  public static boolean follows(Server server, PeerId worker) {
    return inner(server)
        .map(own -> own.workers.find(worker))
        .map(known -> known.link().follows())
        .orElse(false);
  }

  /** The fragments that take turns if the run takes long rounds; otherwise 1. */
  public static int fragments(Server server) {
    return inner(server).map(own -> own.workers.roster.plan().fragments()).orElse(1);
  }

  /** Has a simulated server plan for the copies of a model with so many parameters. */
  public static void standsFor(Server server, long parameters) {
    inner(server).ifPresent(own -> own.scheduler.standsFor(parameters));
  }

  /**
   * The last of a worker's rounds that should end after their present step, because they were
   * planned for a lone worker and another has joined; 0 for none.
   */
  public static long roundToEnd(Server server, PeerId worker) {
    return inner(server).map(own -> own.scheduler.roundToEnd(own.workers.find(worker))).orElse(0L);
  }

  /**
   * A number that changes in each event in which the server ends a common round or a grace window.
   */
  public static long roundsBegun(Server server) {
    return inner(server).map(own -> own.common.begun()).orElse(0L);
  }
}
