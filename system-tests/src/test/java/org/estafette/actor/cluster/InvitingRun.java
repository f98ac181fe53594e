package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigUtil;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.estafette.actor.control.Origin;
import org.estafette.actor.https.HttpsDialer;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.notice.Notices;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.WorkerStatus;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TestKeys;
import org.estafette.training.run.TinyRuns;

/** A tiny run with a gateway on the loopback interface, and its guests, all in this JVM. */
final class InvitingRun implements AutoCloseable {
  final Coordinator coordinator;
  final RunMonitor monitor;
  final Invitations invitations;
  final Invitation invitation;

  private final Path folder;
  final RunParts parts;
  private final Queue<Guest> guests = new ConcurrentLinkedQueue<>();

  /** A node, its network, and what it has printed. */
  record Guest(String key, GuestNode node, CuttableDialer network, Queue<String> notices) {}

  /**
   * Starts a run that goes on until it is stopped, unless the settings give it a budget. A folder
   * that has a run is resumed.
   *
   * @param local workers at the coordinator, of {@code workers.count}
   */
  InvitingRun(Path dir, int local, Consumer<Metric> metrics, String... settings) throws Exception {
    this(dir, local, metrics, TinyRuns.parts(TinyRuns.text(dir), settings(dir, settings)));
  }

  /** The same with parts that have its {@link #settings}, and that it closes. */
  InvitingRun(Path dir, int local, Consumer<Metric> metrics, RunParts parts) throws Exception {
    this.folder = Files.createDirectories(dir.resolve("run"));
    this.parts = parts;
    this.monitor = new RunMonitor(parts.config().tokens(), metrics);
    this.invitations = Invitations.open(Invitations.folderOf(folder));
    StateCheckpoints checkpoints = parts.checkpoints(folder.resolve("checkpoints"), 3, "tiny");
    StoredCheckpoint saved = checkpoints.latest().checkpoint();
    this.coordinator =
        Coordinator.start(
            new Coordinator.Plan(
                System.nanoTime(),
                parts.listeningAs(TestKeys.in(parts.config())),
                monitor,
                checkpoints,
                saved == null ? null : checkpoints.read(saved),
                local,
                parts.config().workers().count() - local,
                new Origin("tiny", "test", hocon -> {}).at(folder)));
    coordinator.gateway().bound().get(60, TimeUnit.SECONDS);
    this.invitation = coordinator.gateway().openOnDemand();
  }

  /** The settings of such a run, with these on top. */
  static String[] settings(Path dir, String... settings) {
    Path folder = dir.resolve("run");
    List<String> all =
        new ArrayList<>(
            List.of(
                "tokens", "1000000000",
                "gateway.enabled", "true",
                "gateway.bind-host", "127.0.0.1",
                "management.enabled", "false",
                "history.record", "true",
                "history.folder", ConfigUtil.quoteString(folder.resolve("history").toString())));
    all.addAll(List.of(settings));
    return all.toArray(String[]::new);
  }

  Guest join(String key, int workers, String... settings) {
    return join(key, workers, UnaryOperator.identity(), settings);
  }

  Guest joinWithModules(String key, String... settings) {
    return join(key, 0, plan -> plan.forDuty("--modules"), settings);
  }

  private Guest join(
      String key, int workers, UnaryOperator<WorkerRole.Plan> role, String... settings) {
    Map<String, String> own = new HashMap<>(Map.of("akka.loglevel", "WARNING"));
    own.put("history.folder", ConfigUtil.quoteString(folder.resolve("history").toString()));
    for (int i = 0; i < settings.length; i += 2) {
      own.put(settings[i], settings[i + 1]);
    }
    Queue<String> notices = new ConcurrentLinkedQueue<>();
    CuttableDialer network = new CuttableDialer(HttpsDialer.of(invitation));
    WorkerRole.Plan plan =
        new WorkerRole.Plan(
            "test",
            "auto",
            0,
            key,
            workers,
            0,
            ConfigReader.set(own),
            Notices.asLines(notices::add));
    try {
      Guest guest = new Guest(key, GuestNode.start(role.apply(plan), network), network, notices);
      guests.add(guest);
      return guest;
    } catch (RuntimeException e) {
      network.close();
      throw e;
    }
  }

  /** Ends a guest's process, as it were; none of its vectors may stay leased. */
  void close(Guest guest) {
    if (guests.remove(guest)) {
      guest.node().close();
      guest.network().close();
      assertThat(guest.node().leased()).as("vectors leased at " + guest.key()).isZero();
    }
  }

  int workers() {
    return parts.config().workers().count();
  }

  Optional<WorkerStatus> worker(String key) {
    return coordinator.view().workers().stream().filter(w -> w.key().equals(key)).findFirst();
  }

  /** Waits until the run has counted further rounds of that worker. */
  void awaitRounds(String key) {
    long before = rounds(key);
    await().atMost(Duration.ofSeconds(60)).until(() -> rounds(key) >= before + 3);
  }

  private long rounds(String key) {
    return worker(key).map(w -> w.work().rounds()).orElse(0L);
  }

  /** Stops the run and its guests, and checks the history of them all. */
  CombinedHistory.Verdict history() throws Exception {
    coordinator.stop(new RunEnd.Stopped("the test"));
    coordinator.result().get(60, TimeUnit.SECONDS);
    close();
    CombinedHistory.Verdict verdict = CombinedHistory.read(List.of(folder)).check();
    assertThat(verdict.violations()).isEmpty();
    return verdict;
  }

  @Override
  public void close() {
    try (parts) {
      try (coordinator) {
        guests.forEach(this::close);
      }
    }
    assertThat(coordinator.port().leased()).as("vectors leased at the coordinator").isZero();
  }
}
