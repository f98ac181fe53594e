package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigUtil;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.estafette.actor.control.Origin;
import org.estafette.actor.https.HttpsDialer;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.stage.StageStatus;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.stage.chain.StageWork;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.DataUse;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.memory.Placement;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.RunState;
import org.estafette.training.record.Metric;
import org.estafette.training.run.MachinePlanner;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunInputs;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TestKeys;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs with chains of stages, whose hosts are threads, members and guests in this JVM. */
@Timeout(180)
@Tag("system")
final class ChainsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  @TempDir Path dir;

  @Test
  void shouldLearnWhatAWorkerWithTheWholeModelLearns() throws Exception {
    List<Double> losses = new ArrayList<>();
    for (String stages : List.of("1", "3")) {
      try (Run run = new Run(true, "stages.count", stages, "tokens", "1280")) {
        run.finish();
        losses.add(run.coordinator.now().validated().validationLoss());
      }
    }
    assertThat(losses.getFirst()).isLessThan(5);
    assertThat(losses.getLast()).isCloseTo(losses.getFirst(), within(1e-3));
  }

  @ParameterizedTest
  @Tag("nightly") // SimulatedChainsTest and ChainTrainerTest combine them too.
  @ValueSource(
      strings = {
        "strategy sync workers.count 2 exchange.codec 8-bit",
        "exchange.overlap true stages.schedule stash stages.activations 8bit"
      })
  void shouldCombineWithOtherFeatures(String settings) throws Exception {
    try (Run run = new Run(true, (settings + " tokens 2560").split(" ", -1))) {
      run.finish();
      assertThat(run.coordinator.now().validated().validationLoss()).isLessThan(5);
      assertThat(run.losses()).isEmpty();
    }
  }

  @Test
  void shouldPauseAndSurviveTheDeathOfAStage() throws Exception {
    try (Run run = new Run(true, "faults.enabled", "true")) {
      run.awaitRounds();
      until(() -> run.stages().stream().allMatch(s -> s.busy() != null && s.busy() > 0));
      done(run.coordinator.control().pause("test"));
      done(run.coordinator.control().checkpoint("test"));
      done(run.coordinator.control().resume("test"));
      run.awaitRounds();

      run.fault("kind = slow, who = worker-0, stage = 0, factor = 3, seconds = 0.2");
      run.fault("kind = kill, who = worker-0, stage = 1, downtime = 0.5");
      until(() -> run.losses().size() == 1);
      assertThat(run.losses().getFirst().reason()).matches("stage 1 .* killed by a fault.*");
      assertThat(run.losses().getFirst().stepsLost()).isPositive();
      run.awaitStages(2);
      run.stop();
    }
  }

  @Test
  @Tag("nightly") // It waits for timeouts; ChainRosterTest covers the decisions.
  void shouldGoOnWithoutAStageThatIsSilentOrGoneForGood() throws Exception {
    try (Run run = new Run(true, "faults.enabled", "true", "workers.timeout", "4s")) {
      run.awaitRounds();

      // The other stage takes all layers, and gives some back when this one answers again.
      run.fault("kind = freeze, who = worker-0, stage = 0, seconds = 8");
      until(() -> run.losses().stream().anyMatch(e -> e.reason().contains("has been silent")));
      until(() -> run.said("answers again"));
      run.awaitStages(2);

      run.fault("kind = kill, who = worker-0, stage = 0, downtime = never");
      run.awaitStages(1);
      run.fault("kind = kill, who = worker-0, stage = 1");
      until(() -> run.faults().anyMatch(f -> f.reason().contains("last stage of worker-0 is 0")));
      run.stop();
    }
  }

  @Test
  @Tag("nightly") // It waits for timeouts; HangWatchTest covers the decisions.
  void shouldGoOnWithoutAStageThatHangsButKeepASlowOne() throws Exception {
    CountDownLatch mended = new CountDownLatch(1);
    try (Run run = new Run(true, "workers.timeout", "4s")) {
      run.awaitRounds();
      CountDownLatch slowOnce = new CountDownLatch(1);
      AtomicBoolean hang = new AtomicBoolean();
      beforeEachStep(
          "local-1",
          () -> {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
            while (slowOnce.getCount() > 0 && System.nanoTime() - end < 0) {
              Thread.onSpinWait();
            }
            slowOnce.countDown();
            return !hang.get() || mended.await(2, TimeUnit.MINUTES);
          });
      slowOnce.await();
      run.awaitRounds();
      assertThat(run.losses()).isEmpty();

      hang.set(true);
      until(() -> !run.losses().isEmpty());
      assertThat(run.losses().getFirst().reason()).matches("stage . .* on local-1 hangs: .*");
      run.awaitStages(1);

      mended.countDown();
      until(() -> run.said("local-1 computes again"));
      run.awaitStages(2);
      run.stop();
    } finally {
      mended.countDown();
    }
  }

  /** No fault can do this: a frozen stage does not report either. */
  private static void beforeEachStep(String host, Callable<?> action) throws Exception {
    Thread thread =
        Thread.getAllStackTraces().keySet().stream()
            .filter(t -> t.getName().equals("estafette-" + host))
            .findFirst()
            .orElseThrow();
    Object stage = field(thread, "stage").get(thread);
    Object work = field(stage, "work").get(stage);
    InvocationHandler delayed =
        (_, method, arguments) -> {
          if (method.getName().equals("step")) {
            action.call();
          }
          try {
            return method.invoke(work, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    Class<?>[] type = {StageWork.class};
    field(stage, "work")
        .set(stage, Proxy.newProxyInstance(type[0].getClassLoader(), type, delayed));
  }

  private static Field field(Object of, String name) throws NoSuchFieldException {
    Field field = of.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  @Test
  @Tag("nightly")
  void shouldChainAMemberAndAGuestAndWaitForWhatIsMissing() throws Exception {
    try (Run run = new Run(false, "faults.enabled", "true", "workers.timeout", "20s")) {
      JoinedNode member = run.member("member");
      until(() -> run.said("waiting for 1 more of 2 stages"));
      assertThat(run.coordinator.view().status().reason()).contains("1 more of 2 stages");
      CuttableDialer network = run.guest("guest");
      run.awaitStages(2);

      run.fault("kind = lose, probability = 0.05, seconds = 1");
      until(() -> run.faults().anyMatch(f -> f.phase().equals("ended")));
      run.awaitRounds();

      int before = run.losses().size();
      network.reset();
      until(() -> run.losses().size() > before);
      run.awaitStages(2);

      int lost = run.losses().size();
      member.stop(RunEnd.INTERRUPTED);
      member.result().get(60, TimeUnit.SECONDS);
      assertThat(run.losses()).as("one that leaves finishes the round").hasSize(lost);
      until(() -> run.coordinator.view().status().state() == RunState.WAITING);
      assertThat(run.notices).anyMatch(line -> line.matches(" *computed .* tokens as a stage"));

      run.guest("whole", "stages.count", "1");
      run.awaitStages(1);
      until(() -> run.coordinator.now().workers() == 2);
      run.stop();
    }
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(PATIENCE).until(condition);
  }

  private static void done(CompletionStage<Reply> command) throws Exception {
    assertThat(command.toCompletableFuture().get(60, TimeUnit.SECONDS))
        .isInstanceOf(Reply.Done.class);
  }

  /** A run with chains of two that goes on until it is stopped, unless the settings say more. */
  private final class Run implements AutoCloseable {
    final Coordinator coordinator;
    final Queue<String> notices = new ConcurrentLinkedQueue<>();
    private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
    private final Path folder = Files.createTempDirectory(dir, "run");
    private final String history = ConfigUtil.quoteString(folder.resolve("history").toString());
    private final List<AutoCloseable> nodes = new ArrayList<>();
    private final RunParts parts;

    /**
     * @param local whether the stages are threads of the coordinator, or else have to join
     */
    Run(boolean local, String... settings) throws Exception {
      String usual =
          "tokens 1000000000 workers.count 1 stages.count 2 model.gpt.layers 3 model.batch 4"
              + " management.enabled false history.record true compute.threads 1"
              + (local ? "" : " gateway.enabled true gateway.bind-host 127.0.0.1");
      String[] all =
          Stream.of(usual.split(" ", -1), new String[] {"history.folder", history}, settings)
              .flatMap(Stream::of)
              .toArray(String[]::new);
      RunConfig config =
          TestKeys.in(ConfigReader.read(null, TinyRuns.settings(TinyRuns.text(dir), all)));
      int workers = config.workers().count();
      WorkerChoice here = new WorkerChoice(local ? workers : 0, "");
      Placement placement = new Placement(here, true, false, 0, Set.of(), Set.of(), false);
      try (RunInputs inputs =
          RunInputs.open(config, DataUse.of(config), ReadProgress.NONE, _ -> {}, null)) {
        parts =
            RunBuilder.build(inputs, MachinePlanner.fit(inputs, placement, false), Settings.NONE);
      }
      if (!local) {
        Invitations _ = Invitations.open(Invitations.folderOf(folder));
      }
      coordinator =
          Coordinator.start(
              new Coordinator.Plan(
                  System.nanoTime(),
                  parts,
                  new RunMonitor(parts.config().tokens(), metrics::add),
                  parts.checkpoints(folder.resolve("checkpoints"), 3, "tiny"),
                  null,
                  here.count(),
                  workers - here.count(),
                  new Origin("tiny", "test", hocon -> {}).at(folder)));
    }

    private WorkerRole.Plan plan(String key, String... settings) {
      Map<String, String> own =
          new HashMap<>(Map.of("akka.loglevel", "WARNING", "history.folder", history));
      for (int i = 0; i < settings.length; i += 2) {
        own.put(settings[i], settings[i + 1]);
      }
      return new WorkerRole.Plan(
          coordinator.address(),
          "127.0.0.1",
          0,
          key,
          0,
          0,
          ConfigReader.set(own),
          Notices.asLines(notices::add));
    }

    JoinedNode member(String key) {
      Node node = WorkerRole.start(plan(key, "management.enabled", "false"), false);
      nodes.add(node);
      return node;
    }

    CuttableDialer guest(String key, String... settings) throws Exception {
      coordinator.gateway().bound().get(60, TimeUnit.SECONDS);
      CuttableDialer network =
          new CuttableDialer(HttpsDialer.of(coordinator.gateway().openOnDemand()));
      nodes.add(network);
      nodes.add(GuestNode.start(plan(key, settings), network));
      return network;
    }

    void fault(String text) throws Exception {
      done(coordinator.control().fault(text, "test"));
    }

    List<StageStatus> stages() {
      return StageStatus.in(coordinator.view().status().extras());
    }

    private <M> Stream<M> all(Class<M> type) {
      return metrics.stream().filter(type::isInstance).map(type::cast);
    }

    Stream<Metric.FaultRecord> faults() {
      return all(Metric.FaultRecord.class);
    }

    List<Metric.WorkerEvent> losses() {
      return all(Metric.WorkerEvent.class).filter(e -> e.kind() == Metric.Kind.LOST).toList();
    }

    boolean said(String text) {
      return all(Metric.RunEvent.class).anyMatch(e -> e.text().contains(text));
    }

    void awaitRounds() {
      long before = coordinator.now().version();
      until(() -> coordinator.now().version() >= before + 2);
    }

    void awaitStages(int count) {
      until(() -> stages().size() == count && stages().stream().allMatch(s -> s.busy() != null));
      awaitRounds();
    }

    void stop() throws Exception {
      coordinator.stop(new RunEnd.Stopped("the test"));
      coordinator.result().get(60, TimeUnit.SECONDS);
    }

    void finish() throws Exception {
      assertThat(coordinator.result().get(120, TimeUnit.SECONDS).finished()).isTrue();
    }

    /** Also checks the history, and that no vector stays leased. */
    @Override
    public void close() throws Exception {
      try (parts;
          coordinator) {
        for (AutoCloseable node : nodes.reversed()) {
          node.close();
        }
      }
      assertThat(coordinator.port().leased()).as("leased vectors").isZero();
      assertThat(CombinedHistory.read(List.of(folder)).check().violations()).isEmpty();
    }
  }
}
