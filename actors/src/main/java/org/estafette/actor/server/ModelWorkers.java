package org.estafette.actor.server;

import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.coordinator.Members;
import org.estafette.training.monitor.RunControl;
import org.jspecify.annotations.Nullable;

/**
 * Who trains the model of a run: what a {@link ModelSource} is told of workers that come and go.
 */
public interface ModelWorkers {
  /** Whether a worker can register now. If not, the source keeps the message for later. */
  default boolean admits(ServerMessage.Register registration) {
    return true;
  }

  /** The slot of a registration that was just admitted; null for the usual one of a worker. */
  default @Nullable PeerId slot(ServerMessage.Register registration) {
    return null;
  }

  /** Tells a worker that it is registered. Repeated until the worker has received it. */
  void welcome(RegisteredWorker worker);

  /** Called before the worker is welcomed; see {@link Members#admit}. */
  default void admit(PeerId worker, boolean ownData, boolean divides) {}

  default void extraSteps(boolean extra) {}

  /** A worker has joined; it was welcomed before. */
  default void joined(RegisteredWorker worker) {}

  /** A worker has left, or was lost. It is no longer in the registry. */
  void left(RegisteredWorker worker);

  /** Overridden by sources to which it matters whether the worker left on purpose. */
  default void left(RegisteredWorker worker, boolean orderly) {
    left(worker);
  }

  /** Quarantines a worker for its answers; false if there is no quarantine for it. */
  default boolean quarantine(PeerId worker, String why) {
    return false;
  }

  RunControl.Reply release(ServerMessage.ReleaseWorker request);
}
