package org.estafette.actor.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import java.nio.file.Path;
import java.util.List;
import org.estafette.actor.cluster.NodeActorSystem;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.transport.ChannelSettings;
import org.estafette.training.transport.TensorPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A worker's configuration depends on the slot that the run's actor assigns. */
@Timeout(60)
final class WorkerSlotTest {
  @Test
  void aWorkersSpeedShouldDependOnItsSlotNotOnStartOrder(@TempDir Path dir) throws Exception {
    long run = System.nanoTime();
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), "workers.speeds", "[1, 0.25]")) {
      TensorPort port =
          new TensorPort(
              ChannelSettings.driver(parts.config(), run, "run-" + Long.toHexString(run)).build(),
              "",
              null,
              parts.exchange().payloads(),
              PortPlan.holding(8),
              lost -> {});
      ActorSystem<Void> system =
          NodeActorSystem.start(
              Behaviors.empty(), parts.config(), "127.0.0.1", 0, List.of("worker"));
      TrainingThreads threads = new TrainingThreads();
      try {
        ActorRef<WorkerMessage> first =
            system.systemActorOf(
                TrainingActor.create(
                    new WorkerSetup(
                        "first",
                        0,
                        run,
                        parts,
                        port,
                        threads,
                        new NodeFacts("here", "1 core", "UDP", false),
                        WorkerListener.NONE),
                    0),
                "first",
                Props.empty());
        first.tell(new WorkerMessage.Registered(1, 1, 1, port.endpoint(), List.of()));
        await().untilAsserted(() -> assertThat(speed("estafette-first")).isEqualTo(0.25));
      } finally {
        NodeActorSystem.end(system);
        threads.end(20);
        port.close();
      }
    }
  }

  private static double speed(String thread) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(t -> t.getName().equals(thread))
        .mapToDouble(t -> ((TrainingThread) t).speed())
        .findFirst()
        .orElse(Double.NaN);
  }
}
