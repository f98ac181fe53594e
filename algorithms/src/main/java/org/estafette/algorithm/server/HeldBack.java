package org.estafette.algorithm.server;

import org.estafette.algorithm.Effects;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/** Gives drivers and routes access to a server's {@link UnsentSteps}, if it has any. */
public final class HeldBack {
  private final @Nullable ParameterServer server;

  public HeldBack(Server server) {
    this.server = ForwardingServer.innermost(server) instanceof ParameterServer own ? own : null;
  }

  /** Whether any counted steps are still missing from some of the model's parameters. */
  public boolean any() {
    return server != null && !server.budget.holders().isEmpty();
  }

  /** Whether the steps are about to run out, so that a waiting worker may get no further round. */
  public boolean inLastRounds() {
    return server != null && server.budget.inLastRounds();
  }

  /** Whether the worker will get no further round, so that no later push can resend lost slices. */
  public boolean isLastPush(PeerId sender) {
    KnownWorker worker = find(sender);
    return worker != null && worker.waiting() && inLastRounds();
  }

  /** Records the end of a push's direct exchange, and whether all its slices reached the model. */
  public void arrived(PeerId sender, int incarnation, long sequence, boolean complete) {
    KnownWorker worker = find(sender);
    if (worker != null && worker.receipts.incarnation() == incarnation) {
      worker.heldBack.arrived(sequence, complete);
    }
  }

  /** Records that the worker is told of its lost slices before it encodes another push. */
  public void told(PeerId sender) {
    KnownWorker worker = find(sender);
    if (worker != null) {
      worker.heldBack.told();
    }
  }

  private @Nullable KnownWorker find(PeerId worker) {
    return server == null ? null : server.workers.find(worker);
  }

  /** Ends the run, or assigns lost steps again, after pushes have {@link #arrived}. */
  public void review(double now, Effects effects) {
    if (server != null) {
      server.reviewHeldBack(now, effects);
      server.finish(effects);
    }
  }

  /** Takes all held-back steps out of the count, because the server takes no more pushes. */
  public void withdrawAll(Effects effects) {
    if (server != null) {
      server.budget.holders().forEach(worker -> server.withdraw(worker, effects));
    }
  }
}
