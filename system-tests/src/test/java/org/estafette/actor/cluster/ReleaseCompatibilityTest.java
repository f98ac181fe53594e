package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.ProtocolVersions;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.channel.Endpoint;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.transport.ChannelSettings;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.wire.UpdateCodec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Joining fake coordinators of older and newer releases. */
@Timeout(120)
@Tag("system")
final class ReleaseCompatibilityTest {
  @TempDir Path dir;
  private final Queue<ServerMessage.Register> hellos = new ConcurrentLinkedQueue<>();
  private final Queue<String> notices = new ConcurrentLinkedQueue<>();

  private ActorSystem<Void> coordinator(
      RunConfig config, Function<String, RunDescription> description) {
    ActorSystem<Void> system =
        NodeActorSystem.start(
            Behaviors.setup(context -> {
              var server =
                  context.spawn(
                      Behaviors.receive(ServerMessage.class)
                          .onMessage(
                              ServerMessage.DescribeRun.class,
                              m -> {
                                m.replyTo()
                                    .tell(
                                        description.apply(
                                            NodeActorSystem.address(context.getSystem())));
                                return Behaviors.same();
                              })
                          .onMessage(
                              ServerMessage.Register.class,
                              m -> {
                                hellos.add(m);
                                return Behaviors.same();
                              })
                          .build(),
                      "server");
              context
                  .getSystem()
                  .receptionist()
                  .tell(Receptionist.register(ServerMessage.KEY, server));
              BufferRoom room =
                  new BufferRoom(
                      1 << 20, 1 << 20, () -> new BufferRoom.Space(1L << 30, 0), Set::of);
              context.spawn(
                  RouteService.create(
                      1,
                      config,
                      room,
                      () -> {
                        throw new IOException("no gateway");
                      }),
                  RouteService.NAME);
              return Behaviors.empty();
            }),
            config,
            "127.0.0.1",
            0,
            List.of("server"));
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(new JoinSeedNodes(List.of(cluster.selfMember().address())));
    return system;
  }

  private RunDescription described(RunConfig config, int newest, int oldest, String more) {
    return described(
        config,
        newest,
        oldest,
        more,
        new Endpoint("another machine", "/dev/shm/elsewhere", 1001, "127.0.0.1:9"),
        "127.0.0.1:1");
  }

  private RunDescription described(
      RunConfig config, int newest, int oldest, String more, Endpoint server, String address) {
    return new RunDescription(
        1,
        UpdateCodec.VERSION,
        ConfigWriter.render(config) + more,
        server,
        null,
        "theirs",
        address,
        "9.3.1",
        newest,
        oldest);
  }

  private Node join(ActorSystem<Void> coordinator) {
    String at = Adapter.toClassic(coordinator).provider().getDefaultAddress().hostPort();
    return WorkerRole.start(
        new WorkerRole.Plan(
            at.replaceFirst("^[^@]*@", ""),
            "127.0.0.1",
            0,
            "node",
            1,
            0,
            ConfigReader.set(Map.of("akka.loglevel", "WARNING")),
            Notices.asLines(notices::add)),
        false);
  }

  private static void end(ActorSystem<Void> system) throws Exception {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private RunConfig config() throws Exception {
    return ConfigReader.read(null, TinyRuns.settings(TinyRuns.text(dir)));
  }

  @Test
  void shouldRefuseAnIncompatibleReleaseByName() throws Exception {
    RunConfig config = config();
    ActorSystem<Void> coordinator = coordinator(config, _ -> described(config, 9, 8, ""));
    try (Node node = join(coordinator)) {
      assertThatThrownBy(() -> node.result().get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(JoinException.class)
          .hasMessageContaining("9.3.1")
          .hasMessageContaining("8 … 9")
          .hasMessageContaining("this node " + ProtocolVersions.RELEASE)
          .satisfies(e -> assertThat(((JoinException) e.getCause()).isPermanent()).isTrue());
      assertThat(hellos).isEmpty();
    } finally {
      end(coordinator);
    }
  }

  @Test
  void shouldJoinACompatibleNewerReleaseAndIgnoreItsNewKeys() throws Exception {
    RunConfig config = config();
    // A node registers only if its tensors can reach the server.
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir));
        TensorPort port =
            new TensorPort(
                ChannelSettings.own(config, 1, "newer-" + ProcessHandle.current().pid()),
                "",
                null,
                parts.exchange().payloads(),
                parts.exchange().port(0, 1),
                why -> {})) {
      ActorSystem<Void> coordinator =
          coordinator(
              config,
              address ->
                  described(
                      config,
                      9,
                      1,
                      "\nestafette.outer.brand-new { one = 1, two = [2] }\n",
                      port.endpoint(),
                      address));
      try (Node node = join(coordinator)) {
        await().atMost(Duration.ofSeconds(60)).until(() -> !hellos.isEmpty());
        assertThat(notices).anyMatch(n -> n.contains("9.3.1") && n.contains("outer.brand-new"));
      } finally {
        end(coordinator);
      }
    }
  }

  @Test
  void shouldReadMessagesWithExtraOrMissingFields() throws Exception {
    ActorSystem<Void> system =
        NodeActorSystem.start(Behaviors.empty(), config(), "127.0.0.1", 0, List.of("worker"));
    try {
      ObjectMapper cbor =
          JacksonObjectMapperProvider.get(Adapter.toClassic(system))
              .getOrCreate("jackson-cbor", Optional.empty());
      RunDescription full = described(config(), 2, 1, "");
      ObjectNode tree = cbor.valueToTree(full);
      tree.put("hitherto-unknown", 5);
      tree.remove(List.of("keys", "name", "address", "release", "protocol", "oldestProtocol"));
      RunDescription read = cbor.readValue(cbor.writeValueAsBytes(tree), RunDescription.class);
      assertThat(read)
          .isEqualTo(
              new RunDescription(
                  1,
                  UpdateCodec.VERSION,
                  full.config(),
                  full.server(),
                  null,
                  null,
                  null,
                  null,
                  0,
                  0));
      ObjectNode over = cbor.valueToTree(new WorkerMessage.RunOver("finished"));
      over.putObject("more").put("detail", true);
      assertThat(cbor.readValue(cbor.writeValueAsBytes(over), WorkerMessage.RunOver.class))
          .isEqualTo(new WorkerMessage.RunOver("finished"));
    } finally {
      end(system);
    }
  }
}
