package org.estafette.actor.server;

import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.ledger.LoopLedger;

/** The steps of a run, as a {@link ModelSource} assigns and counts them. */
public interface ModelSteps {
  /** The workers that owe a push, if that is known. The others may only be waiting for them. */
  default List<PeerId> busy() {
    return List.of();
  }

  /** What keeps training from beginning or ending, to follow "waiting for"; empty for nothing. */
  default String awaited() {
    return "";
  }

  /** Holds the first common round while the run waits for nodes, or releases it. */
  default void holdStart(boolean hold) {}

  /** Whether the token budget is used up. */
  boolean finished();

  /** Tokens trained so far; the budget cannot be set below them. */
  long tokens();

  /** Sets a new budget, which exceeds {@link #tokens}. */
  void budget(long tokens);

  /** The ledger of the steps that scripts share; empty unless they take them from one queue. */
  default Optional<LoopLedger> loops() {
    return Optional.empty();
  }

  /** Hands out the steps that a change of its {@link #loops} has made available. */
  default void loopsChanged() {}

  /** Whether counted pushes are still in a direct exchange, which takes only moments. */
  default boolean isExchanging() {
    return false;
  }

  /** Whether any counted steps are still missing from some of the model's parameters. */
  default boolean holdsBack() {
    return false;
  }
}
