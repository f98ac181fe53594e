package org.estafette.algorithm.server;

import java.util.Optional;
import org.estafette.algorithm.PeerId;

/**
 * Gives drivers access to a server's scheduler. A user's own server has no scheduler, and then the
 * calls have no effect.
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
   * Holds or releases the next round of a synchronous server, while further workers are awaited.
   * Other servers have no common start. Send {@code PeersChanged} after releasing it.
   */
  public static void holdStart(Server server, boolean hold) {
    lockstep(server).ifPresent(rounds -> rounds.holdStart(hold));
  }

  /**
   * Has a synchronous server split the last steps so that no worker trains a round alone while
   * others are live. A server that may see only sums needs this, since one push is its own sum.
   */
  public static void requireSeveralWorkers(Server server) {
    lockstep(server).orElseThrow().splitEvenly();
  }

  /**
   * Tells the scheduler the processor time that an exchange takes on worker and server together.
   */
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

  /** The number of fragments that travel in turn in long rounds; 1 without long rounds. */
  public static int fragments(Server server) {
    return inner(server).map(own -> own.workers.roster.plan().fragments()).orElse(1);
  }

  /** Has a simulated server plan as if its model had this many parameters. */
  public static void standsFor(Server server, long parameters) {
    inner(server).ifPresent(own -> own.scheduler.standsFor(parameters));
  }

  /**
   * The number of the worker's last round that should end after its current step, because it was
   * planned for a lone worker and another has joined; 0 for none.
   */
  public static long roundToEnd(Server server, PeerId worker) {
    return inner(server).map(own -> own.scheduler.roundToEnd(own.workers.find(worker))).orElse(0L);
  }

  /** A counter that changes whenever the server ends a common round or a grace window. */
  public static long roundsBegun(Server server) {
    return inner(server).map(own -> own.common.begun()).orElse(0L);
  }
}
