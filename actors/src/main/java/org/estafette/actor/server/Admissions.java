package org.estafette.actor.server;

import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;

/** What a {@link ModelSource} needs of the run's actor to make workers wait. */
public interface Admissions {
  /** Handles a worker's registration again. */
  void register(ServerMessage.Register registration);

  /** Takes a worker out of the run for now. */
  void sendAway(RegisteredWorker worker, String why);
}
