package org.estafette.algorithm.server;

import org.estafette.algorithm.Effects;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/** Tells a driver or a route of a server's {@link UnsentSteps}. A user's own server has none. */
public final class HeldBack {
  private final @Nullable ParameterServer server;

  public HeldBack(Server server) {
    this.server = ForwardingServer.innermost(server) instanceof ParameterServer own ? own : null;
  }

  /** Whether steps count that the model lacks in some parameters. */
  public boolean any() {
    return server != null && !server.budget.holders().isEmpty();
  }

  /** Whether the steps are about to run out, so that a waiting worker may get no further round. */
  public boolean inLastRounds() {
    return server != null && server.budget.inLastRounds();
  }

  /** Whether the worker has no round whose push could bring what its latest one has failed to. */
  public boolean isLastPush(PeerId sender) {
    KnownWorker worker = find(sender);
    return worker != null && worker.waiting() && inLastRounds();
  }

  /** A push whose values travelled between the workers is in the model, or slices of it are not. */
  public void arrived(PeerId sender, int incarnation, long sequence, boolean complete) {
    KnownWorker worker = find(sender);
    if (worker != null && worker.receipts.incarnation() == incarnation) {
      worker.heldBack.arrived(sequence, complete);
    }
  }

  /** Notes that the worker learns which slices the model lacks before it encodes another push. */
  public void told(PeerId sender) {
    KnownWorker worker = find(sender);
    if (worker != null) {
      worker.heldBack.told();
    }
  }

  private @Nullable KnownWorker find(PeerId worker) {
    return server == null ? null : server.workers.find(worker);
  }

  /** Ends the run, or assigns steps again, if the pushes that have {@link #arrived} call for it. */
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
