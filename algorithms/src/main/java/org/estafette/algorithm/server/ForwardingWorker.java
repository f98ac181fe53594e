package org.estafette.algorithm.server;

import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** Forwards every call to a worker that it owns. Subclasses override what should differ. */
public class ForwardingWorker implements ServerWorker {
  private final ServerWorker to;

  public ForwardingWorker(ServerWorker to) {
    this.to = to;
  }

  @Override
  public void on(Event event, Effects effects) {
    to.on(event, effects);
  }

  @Override
  public WorkerState state() {
    return to.state();
  }

  @Override
  public void restore(WorkerState state) {
    to.restore(state);
  }

  @Override
  public boolean atRest() {
    return to.atRest();
  }

  @Override
  public void close() {
    to.close();
  }

  /** The parameters of the latest answer, for the caller to close; null unless they are kept. */
  public @Nullable Lease lastAnswer() {
    return to instanceof ForwardingWorker wrapper ? wrapper.lastAnswer() : null;
  }
}
