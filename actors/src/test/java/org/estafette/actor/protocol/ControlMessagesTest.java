package org.estafette.actor.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.SerializationExtension;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.estafette.actor.control.Dismissal;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.peer.AssignedRound;
import org.estafette.algorithm.peer.RoundReceipt;
import org.estafette.channel.Endpoint;
import org.estafette.device.DeviceUse;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.monitor.Line;
import org.estafette.training.monitor.ScriptData;
import org.estafette.training.process.LoopAnswer;
import org.estafette.training.process.ScriptLoop;
import org.estafette.training.reward.SampledGroup;
import org.junit.jupiter.api.Test;

/** Control messages survive a round trip through CBOR. */
final class ControlMessagesTest {
  private static ActorTestKit kit() {
    return ActorTestKit.create(
        ConfigFactory.parseString("akka { actor.provider = local, loglevel = OFF }")
            .withFallback(ConfigFactory.parseResources("estafette-akka.conf"))
            .withFallback(ConfigFactory.load()));
  }

  /** A worker on a separate machine, so that no part of its address is shared. */
  private static WorkerMessage.Address worker(int slot, ActorRefResolver resolver) {
    Random random = new Random(slot);
    String host = "10." + slot / 62_500 + "." + slot / 250 % 250 + "." + slot % 250;
    String key = "machine-" + slot + "-" + random.nextInt(1 << 22);
    return new WorkerMessage.Address(
        slot,
        1,
        resolver.resolveActorRef(
            "akka://estafette@%s:%d/user/node/%s#%d"
                .formatted(host, 30_000 + random.nextInt(30_000), key, random.nextInt())),
        new Endpoint(
            new UUID(random.nextLong(), random.nextLong()) + ":23:" + random.nextInt(1 << 16),
            "/dev/shm/estafette-node-" + key,
            1 + random.nextInt(1 << 30),
            host + ":" + (30_000 + random.nextInt(30_000))));
  }

  /** The transport drops oversized messages, and the workers would wait for ever. */
  @Test
  void shouldMakeTextFromAnotherMachineOneShortLine() {
    NodeFacts facts =
        new NodeFacts("a\u001b]0;b\u0007\r\nc\u202e\u009bd", "x".repeat(100_000), null, false);
    assertThat(facts.host()).isEqualTo("a ]0;b c d");
    assertThat(facts.hardware()).hasSize(100).endsWith("...");
    assertThat(facts.route()).isEmpty();
    assertThat(new ServerMessage.Deregister(0, 1, "a\nb").failure()).isEqualTo("a b");
  }

  @Test
  void theAddressesOfAllWorkersShouldFitIntoAFrame() throws Exception {
    ActorTestKit kit = kit();
    try {
      ActorRefResolver resolver = ActorRefResolver.get(kit.system());
      WorkerMessage.LiveWorkers all =
          new WorkerMessage.LiveWorkers(
              1,
              IntStream.range(0, WorkerMessage.LiveWorkers.MAX_WORKERS)
                  .mapToObj(slot -> worker(slot, resolver))
                  .toList());
      byte[] sent =
          SerializationExtension.get(Adapter.toClassic(kit.system())).serialize(all).get();
      long frame =
          ConfigFactory.defaultReference()
              .getBytes("akka.remote.artery.advanced.maximum-frame-size");
      assertThat(frame).isEqualTo(256 << 10);
      assertThat(sent.length).isLessThan((int) (0.95 * frame));
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void shouldSurviveSerialization() {
    ActorTestKit kit = kit();
    try {
      TestProbe<WorkerMessage> worker = kit.createTestProbe(WorkerMessage.class);
      TestProbe<RunDescription> node = kit.createTestProbe(RunDescription.class);
      Endpoint both = new Endpoint("host#1", "/dev/shm/x y", 1001, "127.0.0.1:4000");
      Endpoint sharedOnly = new Endpoint("host#1", "/dev/shm/x", 1002, null);
      String config = ConfigWriter.render(ConfigReader.read(null, java.util.Map.of()));
      NodeFacts facts = new NodeFacts("pi", "4 cores", "TLS", true);
      ControlMessage[] messages = {
        new RunDescription(Long.MIN_VALUE, 1, config, both, "0f1e", "run", "h:1", "1.2.3", 4, true),
        new RunDescription(1, 1, "", sharedOnly, null, "", "", "", 0, false),
        new ServerMessage.DescribeRun(node.getRef()),
        new ServerMessage.Register("local-0", worker.getRef(), both, false, facts, null),
        new ServerMessage.Register("größe/ö", worker.getRef(), sharedOnly, true, facts, null),
        new ServerMessage.PullRequest(1, 2, 3, Long.MAX_VALUE, 5, 6, Double.NaN, 0, null),
        new ServerMessage.PullRequest(
            1,
            2,
            3,
            4,
            5,
            6,
            0.25,
            9,
            new Pull.Offer(true, false, false, true, false, new Pull.Initial(true, "0a1b"))),
        new ServerMessage.Deregister(3, 2, null),
        new ServerMessage.Deregister(3, 2, "no memory on device 0"),
        new ServerMessage.WorkerPaused(3, 2, 1),
        new WorkerMessage.Pause(1),
        new WorkerMessage.Resume(Long.MAX_VALUE),
        new WorkerMessage.Registered(3, 2, 7, sharedOnly, List.of("8-bit/1", "top-k/3")),
        new WorkerMessage.RunOver("finished"),
        new ServerMessage.Mixed(
            3,
            2,
            9,
            20,
            640,
            0.5,
            2.5,
            3,
            2,
            1,
            4,
            0.1,
            5,
            new RoundReceipt(
                7, 8, 8, Map.of(1, 9L), new byte[] {-3, 127}, Refusal.DIVERGED, 0.5, true)),
        new WorkerMessage.SetPace(8, 1.5, 3, 100, 0.5),
        new ServerMessage.WantsToLeave(3, 2, true),
        new WorkerMessage.Assign(2, List.of(new AssignedRound(7, 3, 40, 20, 160, 1)), true),
        new WorkerMessage.MayLeave(),
        new WorkerMessage.LeftOut(2),
        new WorkerMessage.Excused(2),
        new WorkerMessage.KeepWaiting(),
        new ServerMessage.StillTraining(3, 2),
        new ServerMessage.Tried(3, 2, 0.5, true),
        new ServerMessage.NeighbourRefused(1, 2, 3, 4, 5, 6, 7, 8, Refusal.OLD_EPOCH, "epoch=6"),
        new ServerMessage.Rewired(1, 2, 3, List.of(0, 4)),
        new ServerMessage.Telemetry(
            1,
            2,
            0.003,
            Double.NaN,
            1L << 40,
            1.5,
            List.of(new DeviceUse("GPU-1", 5, Double.NaN)),
            new ServerMessage.OpenRound(7, 3, 1536, Double.NaN, 512),
            Map.of("reward/mean", -0.25)),
        new ServerMessage.NoParameters(1, 2, 3),
        new WorkerMessage.PeerRegistered(1, 2, both, 400, WorkerMessage.First.NEIGHBOUR, 0.2),
        new WorkerMessage.LiveWorkers(
            3,
            List.of(
                new WorkerMessage.Address(0, 1, worker.getRef(), both),
                new WorkerMessage.Address(2, 3, worker.getRef(), sharedOnly))),
        new WorkerMessage.NeighbourPull(1, 2, 3, 4, 5, 6, 7, Double.NaN),
        new WorkerMessage.ParametersWanted(7, Long.MAX_VALUE),
        new WorkerMessage.RegisterAgain(),
        new ServerMessage.Register("a", worker.getRef(), both, false, facts.dividingSteps(), null),
        new ServerMessage.NodeFailed("pi-1", "pi", "no memory", false),
        new ServerMessage.Register("a", worker.getRef(), both, false, facts, "a role"),
        new ServerMessage.LinkReport(
            1, 2, Long.MIN_VALUE, 3, 4, "8-bit", "padding", new Line.End(0.25, 212_992)),
        new ServerMessage.LinkReport(1, 2, null, 0, 0, null, null, null),
        new ServerMessage.BadPath("10.0.0.1:1", "10.0.0.2:2", 1216),
        new Dismissal(true),
        new WorkerMessage.RunNamed("tour"),
        new WorkerMessage.Ping(-5, "it is slow", "padding", 7),
        new WorkerMessage.EvaluateCopy(3),
        new ServerMessage.Register(
            "a", worker.getRef(), both, false, new NodeFacts("", "", "", false).validating(), null),
        new WorkerMessage.PrepareScorer(1, "0a1b2c3d", true, true),
        new WorkerMessage.MeasureHeldOut(1, 2),
        new WorkerMessage.MoreTokens(1, List.of(2, -3)),
        new WorkerMessage.MeasureTokens(1, List.of(2, -3), 1),
        new WorkerMessage.ContinueText(1, List.of(2), 3, new Sampling(0.8, 40, 5), List.of(0)),
        new WorkerMessage.UnloadScorer(),
        new WorkerMessage.Graded(1, List.of(0.1, Double.NaN, Double.NEGATIVE_INFINITY)),
        new ServerMessage.Sampled(
            1, 2, new SampledGroup(3, 4, 5, 6, List.of(List.of(7)), List.of(0.1), 0.5, true)),
        new ServerMessage.Evaluated(
            1, 2, 3, true, 0.5, Double.NaN, "", new ServerMessage.Scored(true, -4, 5, List.of(6))),
        new ServerMessage.OutOfData(1, 2, 3, true),
        new ServerMessage.LoopBegun(
            1,
            2,
            3,
            new ScriptLoop(
                ScriptLoop.Kind.WHOLE,
                4,
                -1,
                5,
                6,
                7,
                8,
                new ScriptData(
                    9, 2, 4, List.of("a"), List.of(""), List.of(0.5), Map.of("w", "b")))),
        new WorkerMessage.LoopNoted(3, new LoopAnswer("", 0, 1, true, 2.5, 1, -1, 4)),
        new WorkerMessage.ScriptPlaced(1, 2, 3),
        new ServerMessage.ModelReceived(1, 2),
        new WorkerMessage.InjectFault(3, 2.5, 7, "{\"kind\": \"lose\"}"),
        new WorkerMessage.Kill(3, Double.POSITIVE_INFINITY),
        new ServerMessage.FaultReport(1, 2, 3, 4),
        new ServerMessage.Wasted(1, 2, 3, 4, 5, "the push before was refused: backlog"),
      };
      for (ControlMessage message : messages) {
        Object back = kit.serializationTestKit().verifySerialization(message, false);
        if (message instanceof ServerMessage.Mixed) {
          // Its sketch is an array.
          assertThat(back).usingRecursiveComparison().isEqualTo(message);
        } else {
          assertThat(back).isEqualTo(message);
        }
      }
    } finally {
      kit.shutdownTestKit();
    }
  }
}
