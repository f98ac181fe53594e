package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigUtil;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.control.Origin;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TestKeys;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.security.KeyFolder;
import org.estafette.training.security.KeyFolderGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Only nodes with the cluster's keys can join; the others are told why not. */
@Timeout(90)
@Tag("system")
final class SecureClusterTest {
  private static final String FOR_EVER = "100000000";

  @TempDir Path dir;
  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
  private Path text = Path.of("");
  private Path keys = Path.of("");

  @BeforeEach
  void make() throws Exception {
    text = TinyRuns.text(dir);
    keys = dir.resolve("keys");
    KeyFolderGenerator.create(keys, List.of(), 30, false);
  }

  private RunParts parts(@Nullable Path folder, String tokens) throws Exception {
    return folder == null
        ? TinyRuns.parts(text, "tokens", tokens, "security.open", "true")
        : TinyRuns.parts(text, "tokens", tokens, "security.keys", quoted(folder));
  }

  private static String quoted(Path path) {
    return ConfigUtil.quoteString(path.toString());
  }

  private Coordinator coordinator(RunParts parts) throws Exception {
    return Coordinator.start(
        new Coordinator.Plan(
            System.nanoTime(),
            parts,
            new RunMonitor(parts.config().tokens(), metrics::add),
            parts.checkpoints(dir.resolve("checkpoints"), 3, "tiny"),
            null,
            1,
            1,
            Origin.none(parts.config().name())));
  }

  private static Node join(Coordinator coordinator, @Nullable Path folder) {
    Map<String, String> settings = new HashMap<>(Map.of("akka.loglevel", "WARNING"));
    if (folder != null) {
      settings.put("security.keys", quoted(folder));
    }
    return WorkerRole.start(
        new WorkerRole.Plan(
            coordinator.address(),
            "127.0.0.1",
            0,
            "joined",
            1,
            1,
            ConfigReader.set(settings),
            notice -> {}),
        false);
  }

  private long accepted(String worker) {
    return metrics.stream()
        .filter(m ->
            m instanceof Metric.PushRecord p
                && p.worker().equals(worker)
                && p.outcome() != Metric.PushStatus.REFUSED)
        .count();
  }

  private static String refusal(Node node) {
    try {
      node.result().get(30, TimeUnit.SECONDS);
      throw new AssertionError("the node ended as if all were well");
    } catch (java.util.concurrent.ExecutionException e) {
      assertThat(e).hasCauseInstanceOf(ConfigException.class);
      return String.valueOf(e.getCause().getMessage());
    } catch (InterruptedException | java.util.concurrent.TimeoutException e) {
      throw new AssertionError("the node was not told why it cannot join", e);
    }
  }

  @Test
  void shouldTrainWithNodesThatHaveKeysOfOneAuthority() throws Exception {
    Path other = dir.resolve("other");
    KeyFolderGenerator.add(keys, other, List.of("127.0.0.1"), 30, false);
    try (RunParts parts = parts(keys, FOR_EVER);
        Coordinator coordinator = coordinator(parts)) {
      HostPort at = HostPort.parse(coordinator.address()).orElseThrow();
      assertThat(TlsDiagnosis.mismatch(new SecuritySection("", true), at))
          .as("what a stranger sees")
          .get()
          .asString()
          .contains("admits only nodes with its keys");
      assertThat(TlsDiagnosis.mismatch(new SecuritySection(other.toString(), false), at)).isEmpty();
      try (Node node = join(coordinator, other)) {
        await()
            .atMost(Duration.ofSeconds(30))
            .until(() -> accepted("worker-0") > 3 && accepted("worker-1") > 3);
        coordinator.stop(new RunEnd.Other("enough"));
        assertThat(coordinator.result().get(30, TimeUnit.SECONDS).reason()).isEqualTo("enough");
        node.result().get(20, TimeUnit.SECONDS);
      }
    }
  }

  @Test
  void shouldKeepOutsidersOutTellThemWhyAndContinue() throws Exception {
    Path foreign = dir.resolve("foreign");
    KeyFolderGenerator.create(foreign, List.of(), 30, false);
    Path half = dir.resolve("half");
    KeyFolderGenerator.add(keys, half, List.of("half"), 30, false);
    Files.write(half.resolve("channel.key"), Files.readAllBytes(foreign.resolve("channel.key")));
    try (RunParts parts = parts(keys, FOR_EVER);
        Coordinator coordinator = coordinator(parts)) {
      await().atMost(Duration.ofSeconds(30)).until(() -> accepted("worker-0") > 0);
      // Only the run's owner can read where its keys are.
      Files.delete(Path.of(coordinator.port().endpoint().directory(), "keys.path"));
      assertThatThrownBy(() -> join(coordinator, null))
          .isInstanceOf(ConfigException.class)
          .hasMessageContainingAll(
              "admits only nodes with its keys", "invitation", "--keys", "--open");
      try (Node outsider = join(coordinator, foreign)) {
        assertThat(refusal(outsider))
            .contains("TLS with " + coordinator.address() + " fails", "need the same authority");
      }
      try (Node mixed = join(coordinator, half)) {
        assertThat(refusal(mixed))
            .contains("the channel key of the run at", KeyFolder.open(keys).channelFingerprint())
            .contains(KeyFolder.open(half).channelFingerprint(), "(expected the same)");
      }
      long before = accepted("worker-0");
      await().atMost(Duration.ofSeconds(30)).until(() -> accepted("worker-0") > before + 3);
      assertThat(accepted("worker-1")).isZero();
      assertThat(coordinator.result()).isNotDone();
      coordinator.stop(new RunEnd.Other("enough"));
      assertThat(coordinator.result().get(30, TimeUnit.SECONDS).reason()).isEqualTo("enough");
    }
  }

  @Test
  void aNodeOfTheRunsOwnerShouldFindItsKeysAmongThoseOfOtherRuns() throws Exception {
    try (RunParts parts = parts(keys, FOR_EVER);
        Coordinator coordinator = coordinator(parts)) {
      HostPort at = HostPort.parse(coordinator.address()).orElseThrow();
      RouteRequest besideOthers =
          new RouteRequest(
              RouteRequest.Mode.AUTO, null, false, false, Optional.of(TestKeys.folder()));
      assertThat(KeySearch.ofOwner(at, besideOthers)).contains(keys);
    }
  }

  @Test
  void aCoordinatorThatSaysNothingShouldNotBeJudged() throws Exception {
    // The kernel accepts connections for this socket, as it does for a process that is paused.
    try (ServerSocket paused = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      HostPort at = new HostPort("127.0.0.1", paused.getLocalPort());
      assertThat(TlsDiagnosis.mismatch(new SecuritySection(keys.toString(), false), at)).isEmpty();
    }
  }

  @Test
  @Tag("nightly")
  void shouldTellANodeWithKeysThatTheClusterHasNone() throws Exception {
    try (RunParts parts = parts(null, FOR_EVER);
        Coordinator coordinator = coordinator(parts)) {
      try (Node node = join(coordinator, keys)) {
        assertThat(refusal(node)).contains(coordinator.address() + " is an open cluster", "--open");
      }
      assertThatThrownBy(() -> join(coordinator, null))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("--open");
      coordinator.stop(new RunEnd.Other("enough"));
      assertThat(coordinator.result().get(30, TimeUnit.SECONDS).reason()).isEqualTo("enough");
    }
  }

  @Test
  void shouldNotBeginWithKeysThatCannotBeUsed() throws Exception {
    Files.delete(keys.resolve("tls.key"));
    try (RunParts parts = parts(keys, FOR_EVER)) {
      assertThatThrownBy(() -> coordinator(parts))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("tls.key is missing");
    }
  }
}
