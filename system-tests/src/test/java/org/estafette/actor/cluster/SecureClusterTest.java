package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigUtil;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.control.Origin;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.security.KeyFolder;
import org.estafette.training.security.KeyFolderGenerator;
import org.estafette.training.security.TlsProbe;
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
        ? TinyRuns.parts(text, "tokens", tokens)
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

  private static InetSocketAddress address(Coordinator coordinator) {
    String[] parts = coordinator.address().split(":");
    return InetSocketAddress.createUnresolved(parts[0], Integer.parseInt(parts[1]));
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
      assertThat(TlsProbe.probe(null, address(coordinator), 2000))
          .as("what a stranger sees")
          .get()
          .asString()
          .contains("speaks TLS");
      assertThat(TlsProbe.probe(KeyFolder.open(other), address(coordinator), 2000)).isEmpty();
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
      try (Node keyless = join(coordinator, null)) {
        assertThat(refusal(keyless))
            .contains("speaks TLS, this node has no keys", "estafette keys add", "--keys");
      }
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
  @Tag("nightly")
  void shouldTellANodeWithKeysThatTheClusterHasNone() throws Exception {
    try (RunParts parts = parts(null, FOR_EVER);
        Coordinator coordinator = coordinator(parts)) {
      try (Node node = join(coordinator, keys)) {
        assertThat(refusal(node))
            .contains("this node speaks TLS", coordinator.address() + " does not");
      }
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
