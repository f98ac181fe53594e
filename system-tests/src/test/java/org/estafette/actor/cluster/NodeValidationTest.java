package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.format.model.TinyFolders;
import org.estafette.notice.Notices;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.Validation;
import org.estafette.training.record.Metric;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StagedRuns;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.validation.ModelAt;
import org.estafette.training.validation.Validator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes validate for a coordinator that cannot compute the model. */
@Timeout(180)
@Tag("system")
final class NodeValidationTest {
  @TempDir Path dir;

  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();

  private RunParts fineTune(String... more) throws IOException {
    Path model = dir.resolve("base");
    if (!Files.exists(model)) {
      TinyFolders.model(model, "'max_position_embeddings': 256");
    }
    return StagedRuns.open(dir, model, _ -> {}, InvitingRun.settings(dir, more));
  }

  private InvitingRun start(RunParts parts) throws Exception {
    return new InvitingRun(dir, 0, metrics::add, TinyRuns.withoutEngine(parts));
  }

  private InvitingRun fromScratch(String... more) throws Exception {
    return start(TinyRuns.parts(TinyRuns.text(dir), InvitingRun.settings(dir, more)));
  }

  private List<Metric.ProgressPoint> curve() {
    return metrics.stream()
        .filter(Metric.ProgressPoint.class::isInstance)
        .map(Metric.ProgressPoint.class::cast)
        .filter(point -> point.validationLoss() != null)
        .toList();
  }

  private List<String> notes() {
    return metrics.stream()
        .filter(Metric.RunEvent.class::isInstance)
        .map(event -> ((Metric.RunEvent) event).text())
        .toList();
  }

  private void awaitValidations() {
    int before = curve().size();
    await().atMost(Duration.ofSeconds(60)).until(() -> curve().size() >= before + 2);
  }

  private static Node member(InvitingRun run, String key, Map<String, String> more) {
    Map<String, String> own = new HashMap<>(more);
    own.putAll(Map.of("akka.loglevel", "WARNING", "management.enabled", "false"));
    return WorkerRole.start(
        new WorkerRole.Plan(
            run.coordinator.address(), "127.0.0.1", 0, key, 1, 0, ConfigReader.set(own), _ -> {}),
        false);
  }

  @Test
  void aGuestShouldGiveAFineTuneTheFiguresOfALocalValidation() throws Exception {
    String[] settings = {"tokens", "8000", "evaluation.every", "0.25"};
    FineTuneResult reported;
    try (InvitingRun run = start(fineTune(settings))) {
      InvitingRun.Guest guest = run.join("guest", 2);

      assertThat(run.coordinator.result().get().finished()).isTrue();
      assertThat(guest.node().result().get().finished()).isTrue();
      reported = run.monitor.fineTune();
      run.history();
    }

    try (RunParts parts = fineTune(settings)) {
      StateCheckpoints saved = parts.checkpoints(dir.resolve("run/checkpoints"), 3, "tiny");
      StateCheckpoints own = parts.checkpoints(dir.resolve("local/checkpoints"), 3, "tiny");
      own.claim("test", 1);
      try (Validator local = Validator.of(parts, parts.engine()::newScorer, own, false, _ -> {})) {
        Validation untrained = local.validateUntrained(parts.config(), _ -> {});
        local.validate(model(saved.best(), parts), parts.config(), false, false);
        Validation last =
            local.validate(model(saved.latest().checkpoint(), parts), parts.config(), true, true);

        assertThat(reported)
            .usingRecursiveComparison()
            .ignoringFields("time", "best.checkpoint")
            .isEqualTo(last.fineTune());
        assertThat(reported.after()).isLessThan(reported.before());
        assertThat(curve().getFirst().tokens()).isZero();
        assertThat(curve().getFirst().sample()).isEqualTo(untrained.sample());
      }
    }
  }

  private static ModelAt model(StoredCheckpoint checkpoint, RunParts parts) throws IOException {
    return new ModelAt(
        StateCheckpoints.parameters(checkpoint, parts.model()),
        checkpoint.version(),
        ((Number) checkpoint.attributes().get("tokens")).longValue());
  }

  @Test
  @Tag("nightly")
  void aRunThatWaitsForItsFirstNodeShouldObeyCtrlC() throws Exception {
    try (InvitingRun run = start(fineTune())) {
      run.coordinator.stop(RunEnd.INTERRUPTED);

      assertThat(run.coordinator.result().get().end()).isEqualTo(RunEnd.INTERRUPTED);
      assertThat(notes()).noneMatch(note -> note.contains("validat"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "gossip"})
  @Tag("nightly")
  void aMemberShouldTakeOverFromAGuestThatIsLost(String strategy) throws Exception {
    try (InvitingRun run =
        fromScratch("strategy", strategy, "workers.count", "2", "evaluation.every", "0.000001")) {
      InvitingRun.Guest guest = run.join("guest", 2);
      awaitValidations();
      try (Node member = member(run, "member", Map.of())) {
        run.awaitRounds("member");
        guest.network().down(true);
        guest.network().reset();
        await().until(() -> !run.worker("guest-0").orElseThrow().live());
        awaitValidations();

        String more = String.valueOf(run.coordinator.now().tokens() + 100_000);
        assertThat(
                run.coordinator
                    .control()
                    .change(Map.of("tokens", more), "test")
                    .toCompletableFuture()
                    .get())
            .isInstanceOf(RunControl.Reply.Done.class);
        assertThat(run.coordinator.result().get().finished()).isTrue();
        assertThat(member.result().get().finished()).isTrue();
      }

      assertThat(curve().getLast().tokens()).isEqualTo(run.coordinator.now().tokens());
      assertThat(curve().getLast().sample()).isNotNull();
      assertThat(notes()).anyMatch(note -> note.equals("validating on worker-2"));
      assertThat(notes()).noneMatch(note -> note.contains("skipped") || note.contains("not poss"));
    }
  }

  @Test
  @Tag("nightly")
  void withoutANodeARunShouldSaveAndSayWhatIsMissing() throws Exception {
    try (InvitingRun run = fromScratch("workers.count", "1", "evaluation.every", "0.000001")) {
      InvitingRun.Guest guest = run.join("guest", 1);
      awaitValidations();
      guest.network().down(true);
      guest.network().reset();
      await().until(() -> !run.worker("guest").orElseThrow().live());
      assertThat(run.coordinator.control().checkpoint("test").toCompletableFuture().get())
          .isInstanceOf(RunControl.Reply.Done.class);

      run.coordinator.stop(RunEnd.FINISHED);

      RunResult result = run.coordinator.result().get();
      assertThat(result.checkpoint()).exists();
      assertThat(notes())
          .anyMatch(note -> note.startsWith("validating the final model is not possible"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("nightly")
  void aNodeWithItsOwnDataShouldValidateOnlyDataThatIsServed(boolean served) throws Exception {
    Path own = Files.writeString(dir.resolve("own.txt"), "Some other words.\n".repeat(900));
    try (InvitingRun run =
        fromScratch("workers.count", "1", "tokens", "3200", "files.serve-data", "" + served)) {
      run.join("guest", 1, "data.path", own.toString());

      assertThat(run.coordinator.result().get().finished()).isTrue();
      assertThat(curve().isEmpty()).isEqualTo(!served);
      assertThat(notes().stream().anyMatch(note -> note.contains("keeps to itself")))
          .isEqualTo(!served);
    }
  }

  @Test
  @Tag("nightly")
  void aWorkerOfARegionShouldValidate() throws Exception {
    try (InvitingRun run =
            fromScratch(
                "workers.count",
                "1",
                "tokens",
                "6400",
                "regions.names",
                "[eu]",
                "history.record",
                "false");
        Node member =
            member(run, "member", Map.of("regions.join", "eu", "regions.serve", "true"))) {
      assertThat(run.coordinator.result().get().finished()).isTrue();
      assertThat(member.result().get().finished()).isTrue();
      assertThat(curve().getLast().tokens()).isEqualTo(run.coordinator.now().tokens());
    }
  }

  @Test
  void theFinalModelShouldBeSavedWhileItsValidationHangs() throws Exception {
    try (InvitingRun run = withMuteValidator()) {
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> run.coordinator.view().status().checkpoint() != null);

      assertThat(run.coordinator.now().tokens()).isEqualTo(640);
      assertThat(run.coordinator.view().status().checkpoint().version())
          .isEqualTo(run.coordinator.now().version());
      assertThat(run.coordinator.result()).isNotDone();
      run.coordinator.stop(RunEnd.INTERRUPTED);
      assertThat(run.coordinator.result().get().checkpoint()).exists();
    }
  }

  @Test
  @Tag("nightly")
  void aRunShouldSayWhoseValidationItWaitsFor() throws Exception {
    try (InvitingRun run = withMuteValidator()) {
      Queue<String> screen = new ConcurrentLinkedQueue<>();
      run.monitor.activity().showWaitsOn(Notices.asLines(screen::add));

      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(screen)
                  .anyMatch(line ->
                      line.matches(
                          ".*for worker-0 .*which validates.*the final model is saved.*")));
    }
  }

  private InvitingRun withMuteValidator() throws Exception {
    InvitingRun run =
        fromScratch(
            "workers.count",
            "1",
            "tokens",
            "640",
            "checkpoint.every",
            "1h",
            "workers.await-nodes",
            "2");
    run.join("guest", 1).network().swallow("Evaluated");
    await().atMost(Duration.ofSeconds(60)).until(() -> run.worker("guest").isPresent());
    run.coordinator.control().resume("test").toCompletableFuture().get();
    return run;
  }
}
