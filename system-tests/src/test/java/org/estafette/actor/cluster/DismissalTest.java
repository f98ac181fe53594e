package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.AddressFromURIString;
import akka.actor.ExtendedActorSystem;
import akka.remote.RemoteActorRefProvider;
import akka.remote.testkit.Blackhole;
import akka.remote.testkit.Direction;
import akka.remote.testkit.SetThrottle;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.control.Origin;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Leave and down through the management, of a node that would otherwise join every run. */
@Timeout(180)
@Tag("system")
@SuppressWarnings("NullAway.Init")
final class DismissalTest {
  private static final Duration LONG = Duration.ofSeconds(90);

  @TempDir Path dir;
  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
  private RunParts parts;
  private Coordinator coordinator;
  private RejoinLoop loop;
  private FutureTask<Boolean> ended;

  /** As {@code /cluster/members} prints it. */
  private String address;

  @BeforeEach
  void train() throws Exception {
    parts =
        TinyRuns.parts(
            TinyRuns.text(dir),
            ("tokens 100000000 evaluation.sample 0 management.port 0 management.writes true"
                    + " akka.remote.artery.advanced.test-mode on")
                .split(" ", -1));
    coordinator =
        Coordinator.start(
            new Coordinator.Plan(
                System.nanoTime(),
                parts,
                new RunMonitor(parts.config().tokens(), metrics::add),
                parts.checkpoints(dir.resolve("checkpoints"), 3, "tiny"),
                null,
                0,
                1,
                Origin.none(parts.config().name())));
    var own = Map.of("management.enabled", "false");
    loop =
        new RejoinLoop(
            new WorkerRole.Plan(
                coordinator.address(), "127.0.0.1", 0, "a", 1, 0, ConfigReader.set(own), _ -> {}));
    ended =
        new FutureTask<>(() -> {
          loop.run();
          return true;
        });
    Thread.ofPlatform().start(ended);
    await().atMost(LONG).until(() -> coordinator.now().version() > 0);
    address =
        NodeActorSystem.members(coordinator.system())
            .filter(member -> member.hasRole(WorkerRole.clusterRole("a")))
            .map(member -> member.address().toString())
            .findAny()
            .orElseThrow();
  }

  @AfterEach
  void end() {
    loop.leave();
    await().atMost(LONG).until(ended::isDone);
    coordinator.close();
    parts.close();
  }

  private HttpResponse<String> put(String member, String operation) throws Exception {
    String url = Objects.requireNonNull(coordinator.management()) + "/cluster/members/" + member;
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(
          HttpRequest.newBuilder(URI.create(url))
              .header("Content-Type", "application/x-www-form-urlencoded")
              .PUT(HttpRequest.BodyPublishers.ofString("operation=" + operation))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  private void awaitGoneForGood() throws Exception {
    assertThat(ended.get(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
    await().atMost(LONG).until(() -> NodeActorSystem.members(coordinator.system()).count() == 1);
    await().atMost(LONG).until(() -> coordinator.now().workers() == 0);
    assertThat(coordinator.result()).isNotDone();
  }

  @Test
  void aNodeThatIsToldToLeaveShouldSubmitItsRoundAndStayAway() throws Exception {
    assertThat(put(coordinator.system().address().toString(), "leave").body())
        .contains("409", "estafette stop");

    assertThat(put(address, "leave").body()).contains("Leaving " + address);

    awaitGoneForGood();
    assertThat(metrics.toString()).contains("left gracefully", "has left");
  }

  @Test
  @Tag("nightly")
  void aNodeThatIsDownedShouldStayAway() throws Exception {
    assertThat(put(address, "down").body()).contains("Downing " + address);

    awaitGoneForGood();
    assertThat(metrics.toString()).contains("was downed").doesNotContain("unreachable");
  }

  @Test
  @Tag("nightly")
  void aNodeThatIsDownedWhileItCannotBeReachedShouldEndWhenItIsBack() throws Exception {
    ExtendedActorSystem system = (ExtendedActorSystem) coordinator.system().classicSystem();
    var _ =
        ((RemoteActorRefProvider) system.provider())
            .transport()
            .managementCommand(
                new SetThrottle(
                    AddressFromURIString.parse(address),
                    Direction.bothDirection(),
                    Blackhole.getInstance()));

    assertThat(put(address, "down").statusCode()).isEqualTo(200);

    awaitGoneForGood();
  }
}
