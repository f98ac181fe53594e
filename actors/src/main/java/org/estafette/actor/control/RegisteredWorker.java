package org.estafette.actor.control;

import akka.actor.typed.ActorRef;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.Endpoint;

/**
 * A worker that takes part in the run.
 *
 * @param id its slot
 * @param key identifies it across restarts: a replacement with the same key gets the same slot
 * @param incarnation counts the workers that have had this slot
 * @param actor receives its control messages
 * @param endpoint receives its tensors
 */
public record RegisteredWorker(
    PeerId id, String key, int incarnation, ActorRef<WorkerMessage> actor, Endpoint endpoint) {
  /** Whether it is reached through the gateway. */
  public boolean guest() {
    return endpoint.guest() != 0;
  }
}
