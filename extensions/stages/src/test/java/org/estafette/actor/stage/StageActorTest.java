package org.estafette.actor.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.DeadLetter;
import akka.actor.WrappedMessage;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.worker.WorkerListener;
import org.estafette.channel.SendOutcome;
import org.estafette.memory.Layout;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.feature.stages.ConfiguredStages;
import org.estafette.training.feature.stages.StageParts;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.wire.Payloads;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StageActorTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** As when its node wakes up, and finds that the cluster has removed it. */
  @Test
  void aStoppedStageShouldLeaveNoMessageThatAkkaFailsToLog(@TempDir Path dir) throws Exception {
    ActorTestKit kit =
        ActorTestKit.create(
            ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(ConfigFactory.defaultReference()));
    StageThreads threads = new StageThreads();
    try (RunParts run =
            TinyRuns.parts(TinyRuns.text(dir), "stages.count", "2", "model.gpt.layers", "2");
        StageParts parts = ConfiguredStages.of(run).newSimulatedHost();
        TensorPort port =
            new TensorPort(
                1,
                "stage",
                frame -> frame.finish(SendOutcome.NOT_CONNECTED, ""),
                null,
                new Payloads(Layout.of("none", 1), List.of()),
                PortPlan.holding(1))) {
      NodeFacts facts = new NodeFacts("", "", "", false);
      StageSetup setup =
          new StageSetup("laptop", facts, parts, port, threads, _ -> {}, WorkerListener.NONE);
      TestProbe<DeadLetter> undelivered = kit.createDeadLetterProbe();
      ActorRef<Object> node =
          kit.spawn(
              Behaviors.setup(context -> {
                Runnable _ = StageActor.spawn(context, setup);
                return Behaviors.ignore();
              }));
      await()
          .atMost(PATIENCE)
          .until(() ->
              Thread.getAllStackTraces().keySet().stream()
                  .anyMatch(t -> t.getName().equals("estafette-laptop")));
      kit.stop(node, PATIENCE);
      Object late;
      do {
        late = undelivered.receiveMessage(PATIENCE).message();
      } while (!(late instanceof WrappedMessage));
      assertThat(((WrappedMessage) late).message()).isNotNull();
      threads.end();
    } finally {
      kit.shutdownTestKit();
    }
  }
}
