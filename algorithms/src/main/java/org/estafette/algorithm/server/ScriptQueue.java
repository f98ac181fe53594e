package org.estafette.algorithm.server;

import java.util.Optional;
import org.estafette.algorithm.ledger.LoopLedger;

/** Gives drivers access to {@link ScriptSteps}. Send {@code PeersChanged} after each change. */
public final class ScriptQueue {
  private ScriptQueue() {}

  /** The queue of a server; empty unless its plan has the {@link LoopLedger#CHOICE}. */
  public static Optional<LoopLedger> of(Server server) {
    return ForwardingServer.innermost(server) instanceof ParameterServer inner
            && inner.budget instanceof ScriptSteps steps
        ? Optional.of(steps)
        : Optional.empty();
  }
}
