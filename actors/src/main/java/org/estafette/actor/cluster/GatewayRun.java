package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.server.RunResult;
import org.estafette.training.config.RunConfig;
import org.estafette.training.files.FileSource;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.LongWait;
import org.estafette.training.record.Metric;
import org.estafette.training.transport.TensorPort;

/** The run that a gateway leads to. {@code server} completes once the run's actor has started. */
record GatewayRun(
    RunConfig config,
    RunDescription description,
    ActorSystem<?> system,
    CompletableFuture<ActorRef<ServerMessage>> server,
    TensorPort tensors,
    Hosts hosts,
    FileSource files,
    EventLog log,
    CompletableFuture<RunResult> result) {
  /** Writes to the coordinator's screen. */
  void note(String text) {
    log.event(Metric.RunKind.NOTE, EventTopic.GATEWAY.text(text));
  }

  LongWait newWait() {
    return new LongWait(System::nanoTime, log.monitor().activity()::reportWait);
  }
}
