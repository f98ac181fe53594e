package org.estafette.actor.chaos;

import akka.actor.RootActorPath;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import akka.cluster.Member;
import org.estafette.actor.control.Actors;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.training.config.faultplan.FaultFormat;

/** Brings faults to a standby, which has no worker that could take them. */
public final class StandbyFaults {
  /** The Akka role of a standby that allows faults. */
  public static final String ROLE = "takes-faults";

  private static final String ACTOR = "standby-faults";

  private StandbyFaults() {}

  /** Spawns the actor that takes this standby's faults. */
  public static void listen(ActorContext<?> guardian, FaultInjection faults) {
    guardian.spawn(
        Actors.<WorkerMessage>handling(message -> {
          switch (message) {
            case WorkerMessage.Kill _ -> faults.crash();
            case WorkerMessage.InjectFault m ->
                faults
                    .activeFaults()
                    .begin(m.id(), FaultFormat.parse(m.fault()), m.left(), m.seed());
            default -> {}
          }
        }),
        ACTOR);
  }

  static void send(ActorSystem<?> system, Member standby, WorkerMessage fault) {
    system
        .classicSystem()
        .actorSelection(new RootActorPath(standby.address(), "/").child("user").child(ACTOR))
        .tell(fault, null);
  }
}
