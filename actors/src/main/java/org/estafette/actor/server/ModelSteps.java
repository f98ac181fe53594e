package org.estafette.actor.server;

import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.ledger.LoopLedger;

/** The steps of a run, as a {@link ModelSource} assigns and counts them. */
public interface ModelSteps {
  /** The workers that owe a round, if that is known. The others may only be waiting for them. */
  default List<PeerId> busy() {
    return List.of();
  }

  /** What keeps training from beginning or ending, after "waiting for"; empty for nothing. */
  default String awaited() {
    return "";
  }

  /** Keeps a first common round from beginning while the run waits for nodes, or lets it begin. */
  default void holdStart(boolean hold) {}

  /** Whether the token budget is used up. */
  boolean finished();

  /** Tokens trained so far; the budget cannot be set below them. */
  long tokens();

  /** The budget has changed; it is more than {@link #tokens}. */
  void budget(long tokens);

  /** The account of the steps that scripts share; empty unless they take them from a queue. */
  default Optional<LoopLedger> loops() {
    return Optional.empty();
  }

  /** Hands out the steps that a change of its {@link #loops} has made available. */
  default void loopsChanged() {}

  /**
   * Whether pushes that count are still on their way between the workers, which takes only moments.
   */
  default boolean isExchanging() {
    return false;
  }

  /** Whether steps count that workers have yet to send in some parameters. */
  default boolean holdsBack() {
    return false;
  }
}
