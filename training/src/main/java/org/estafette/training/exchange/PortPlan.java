package org.estafette.training.exchange;

import java.util.Set;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.method.ConfiguredMailbox;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.Refinement;
import org.estafette.training.plan.Round;
import org.estafette.training.plan.RunPlan;

/**
 * How a node's port for tensors spends memory. The port and the estimate of memory both follow it.
 *
 * @param capacity received vectors that the node holds at most; then senders have to wait
 * @param takesTurns whether the pushes of a large model come in one at a time
 * @param handsOver whether a server and the workers in its JVM pass on vectors without a copy
 * @param spares vectors of each pool that keep their memory from one round to the next
 */
public record PortPlan(int capacity, boolean takesTurns, boolean handsOver, int spares) {
  /** From this size on, a vector costs more than the time that a spare one would save. */
  private static final long LARGE_BYTES = 32L << 20;

  /** From this size on, copying a vector through the channel takes a noticeable part of a core. */
  private static final long HANDED_OVER_BYTES = 4L << 20;

  /** The packages of the built-in outer rules. The second is only ever found as a service. */
  private static final Set<String> OUR_RULES =
      Set.of(OuterProvider.class.getPackageName(), "org.estafette.methods.outer");

  /** Pushes that the server holds at once if they take turns, apart from those on slow links. */
  public static final int PUSHES_IN_TURN = 1;

  /** Versions that may still be on their way to workers when the next push gets its turn. */
  public static final int ANSWERS_IN_TURN = 1;

  /** Whether a vector is so large that it is better to wait than to allocate another. */
  public static boolean large(long vectorBytes) {
    return vectorBytes >= LARGE_BYTES;
  }

  /**
   * Whether only our own code works on the server's vectors. A user's server or outer optimizer may
   * keep any vector that it is given, and change it at any time.
   */
  public static boolean builtIn(RunConfig config) {
    OuterProvider rule = MethodKind.OUTER.provider(config.server().outer().rule());
    return !config.ownStrategy().named() && OUR_RULES.contains(rule.getClass().getPackageName());
  }

  public PortPlan plus(int buffers) {
    return new PortPlan(capacity + buffers, takesTurns, handsOver, spares);
  }

  /** A port with that many receive buffers and no other limit. */
  public static PortPlan holding(int capacity) {
    return new PortPlan(capacity, false, false, 0);
  }

  /**
   * This plan with a spare vector for each worker. The built-in engine gets none: its push reuses
   * the gradient's memory, and page faults cost little beside its long steps.
   */
  PortPlan withSpares(RunPlan plan, int workers) {
    boolean builtIn = plan.engine() != EngineKind.TORCH && plan.engine() != EngineKind.SCRIPT;
    return new PortPlan(
        capacity, takesTurns, handsOver, builtIn && workers > 0 ? 0 : Math.max(1, workers));
  }

  /**
   * The plan of one node in a run with a server.
   *
   * @param vectorBytes of the model
   * @param local workers of the node
   * @param served workers of the run if its actor is at this node; otherwise 0
   */
  static PortPlan withServer(RunPlan plan, long vectorBytes, int local, int served) {
    RunConfig config = plan.config();
    if (served == 0) {
      return holding(2 * local + 1).withSpares(plan, local);
    }
    // A user's server or mailbox may wait for several pushes, and a user's worker may change an
    // answer.
    boolean builtIn = builtIn(config);
    boolean takesTurns = builtIn && large(vectorBytes) && !ConfiguredMailbox.usersOwn(config);
    // Injected faults act on the channel's frames. And a server that changes a push in place would
    // also change the copy that the worker keeps for resending.
    boolean handsOver =
        builtIn
            && vectorBytes >= HANDED_OVER_BYTES
            && !plan.has(Refinement.FAULTS)
            && !changesPushes(plan);
    // A synchronous round or a user's mailbox may keep all pushes until the last one has arrived,
    // so any limit could block it for ever.
    PortPlan port =
        config.synchronous() || ConfiguredMailbox.hasOwnMethod(config)
            ? new PortPlan(Integer.MAX_VALUE, false, handsOver, 0)
            : new PortPlan(2 * served + 2, takesTurns, handsOver, 0);
    return port.withSpares(plan, local);
  }

  private static boolean changesPushes(RunPlan plan) {
    return plan.has(Refinement.COMPENSATION) || plan.hidesPushes() || plan.has(Round.PHASES);
  }
}
