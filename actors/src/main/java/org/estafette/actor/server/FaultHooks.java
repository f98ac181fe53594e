package org.estafette.actor.server;

import java.util.function.Consumer;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.PeerId;

/** Callbacks from the run's actor to fault injection. */
public interface FaultHooks {
  FaultHooks NONE = new FaultHooks() {};

  /** The run's actor has started; {@code me} delivers fault messages to it. */
  default void serving(Consumer<ServerMessage> me) {}

  default void joined(RegisteredWorker worker, NodeFacts facts) {}

  default void left(PeerId worker, int incarnation) {}

  /** The model has this version. Called after every message. */
  default void version(long version) {}

  /** A worker's node has reported what a fault did there. */
  default void reported(ServerMessage.FaultReport report) {}

  /** Blocks the calling actor for this long, or until the node ends. */
  default void freeze(double seconds) {}

  default void crash() {}

  /** The run is ending: no more faults. */
  default void ending() {}
}
