package org.estafette.actor.run;

import org.estafette.actor.config.MethodKind;
import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.outer.OuterProvider;

/**
 * How a node's port for tensors spends memory. The port and the estimate of memory both follow it.
 *
 * @param capacity received vectors that the node holds at most; then senders have to wait
 * @param takesTurns whether the pushes of a large model come in one at a time
 * @param handsOver whether a server and the workers in its JVM pass on vectors without a copy
 */
public record PortPlan(int capacity, boolean takesTurns, boolean handsOver) {
  /** From this size on, a vector costs more than the time that a spare one would save. */
  private static final long LARGE_BYTES = 32L << 20;

  /** Pushes that the server holds at once if they take turns, apart from those on slow links. */
  public static final int PUSHES_IN_TURN = 1;

  /** Versions that may still be on their way to workers when the next push gets its turn. */
  public static final int ANSWERS_IN_TURN = 1;

  private static final int PER_NEIGHBOUR = 6;

  /** Whether vectors of that size are worth waiting for. */
  public static boolean large(long vectorBytes) {
    return vectorBytes >= LARGE_BYTES;
  }

  /**
   * Whether only our own code works on the server's vectors. A user's server or outer optimizer may
   * keep any vector that it is given, and change it at any time.
   */
  public static boolean builtIn(RunConfig config) {
    OuterProvider rule = MethodKind.OUTER.provider(config.outer().rule());
    return !config.ownStrategy().named()
        && rule.getClass().getPackageName().equals(OuterProvider.class.getPackageName());
  }

  /** This plan with further receive buffers. */
  PortPlan plus(int buffers) {
    return new PortPlan(capacity + buffers, takesTurns, handsOver);
  }

  /** A port with that many receive buffers and no other limit. */
  public static PortPlan holding(int capacity) {
    return new PortPlan(capacity, false, false);
  }

  /**
   * The plan of one node.
   *
   * @param vectorBytes of the model
   * @param local workers of the node
   * @param served workers of the run if its actor is at this node; otherwise 0
   */
  static PortPlan of(RunConfig config, long vectorBytes, int local, int served) {
    if (config.withoutServer()) {
      // A worker keeps the newest message of each neighbour and part while those of the next
      // exchanges arrive. With fewer vectors, it could block the message that it is waiting for.
      long all = PER_NEIGHBOUR * neighbours(config) * local + served + 2L;
      return holding((int) Math.min(Integer.MAX_VALUE, all));
    }
    if (served == 0) {
      return holding(2 * local + 1);
    }
    // A user's server or mailbox may wait for several pushes, and their worker may change an
    // answer.
    boolean frugal = large(vectorBytes) && builtIn(config);
    // Faults act on frames, and a server that changes a push would change its repetition, too.
    boolean handsOver = frugal && !config.faults().enabled() && !changesPushes(config);
    // A synchronous round keeps all pushes until the last one has arrived, so any limit could block
    // it for ever.
    return config.synchronous()
        ? new PortPlan(Integer.MAX_VALUE, false, handsOver)
        : new PortPlan(2 * served + 2, frugal && !ConfiguredMailbox.usersOwn(config), handsOver);
  }

  /** The most workers that one worker hears from in a run without a server. */
  static long neighbours(RunConfig config) {
    return Math.min(config.workers().count(), ConfiguredPeers.maxNeighbours(config) + 2);
  }

  private static boolean changesPushes(RunConfig config) {
    return config.staleness().compensation() != 0
        || config.privacy().masked()
        || config.privacy().differentiallyPrivate()
        || ConfiguredMethods.hasStages(config);
  }
}
