package org.estafette.actor.server;

import akka.actor.typed.ActorRef;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.protocol.ServerMessage;

/** Passes the hosts' fault reports and failures on to the run. */
record HostEvents(RunActor.Setup setup, ActorRef<ServerMessage> run) implements Hosts.Observer {
  @Override
  public void faultReported(long id, long met) {
    run.tell(new ServerMessage.FaultReport(0, 0, id, met)); // Only the sum counts, not the slot.
  }

  @Override
  public void failed(Throwable cause) {
    setup.ending().result().completeExceptionally(cause);
  }
}
