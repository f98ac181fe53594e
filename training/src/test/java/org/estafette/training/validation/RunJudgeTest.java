package org.estafette.training.validation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.model.Score;
import org.estafette.memory.FlatVector;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.feed.DataUse;
import org.estafette.training.monitor.LastingFindings;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.Validation;
import org.estafette.training.monitor.WorkGaps;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.record.summary.FindingKind;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Trend;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RunJudgeTest {
  @TempDir Path dir;
  private final List<Metric> metrics = new ArrayList<>();
  private final RunMonitor monitor = new RunMonitor(320, metrics::add);

  private void push(int slot, int steps, double loss) {
    monitor.decided(
        1,
        new Decision.Applied(
            header(slot), new RoundReport(steps, 32L * steps, 1, loss, slot), 0, 1, 1, false));
  }

  private static Header header(int slot) {
    return new Header(1, PeerId.worker(slot), 1, 1, 1, 0, 1);
  }

  private void validate(long tokens, double after, boolean complete) {
    FineTuneResult.Best best = new FineTuneResult.Best(2, 32, "best", null, false);
    Trend trend =
        new Trend(Trend.Start.RANDOM, 5.0, after, best, null, complete, "", Trend.Chance.UNTESTED);
    monitor.validated(2, new Validation(Score.of(after), null, null, null).with(trend), tokens);
  }

  /** The verdict on a run that has finished with a good validation. */
  private Verdict judge(boolean saved, String... keys) throws IOException {
    validate(monitor.now().tokens(), 2, true);
    return judge("", saved, keys);
  }

  private Verdict judge(String whyStopped, boolean saved, String... keys) throws IOException {
    Map<String, String> settings = TinyRuns.settings(TinyRuns.text(dir), keys);
    settings.remove("tokens");
    settings.put("workers.count", "2");
    try (RunParts parts =
        RunBuilder.open(
            ConfigReader.read(null, settings), DataUse.NEW, ReadProgress.NONE, _ -> {})) {
      return RunJudge.judge(parts, monitor, whyStopped, saved);
    }
  }

  @Test
  void aRunByEpochsShouldSayThatItLeftDataOut() throws IOException {
    push(0, 9, 2);

    assertThat(judge(true, "epochs", "1").warnings())
        .containsExactly(
            "The run trained on 288 tokens instead of the planned 320, so a part of the data was"
                + " left out.");
  }

  @Test
  void shouldNameAnAwaitedMachineThatAddedNothingAndItsShard() throws IOException {
    monitor
        .machines()
        .registered(PeerId.worker(1), new WorkerMachine("clinic", null, null, true, false));
    monitor.gaps().awaited(List.of(List.of(PeerId.worker(0)), List.of(PeerId.worker(1))), 0);
    push(0, 10, 2);

    assertThat(String.join(" ", judge(true, "data.partition", "dirichlet").warnings()))
        .contains("worker-1 (clinic), which added nothing", "1 of the data's 2 shards");
  }

  @Test
  void shouldSayThatRoundsBeganWithoutAWorker() throws IOException {
    push(0, 10, 2);

    assertThat(judge(true, "strategy", "sync").warnings())
        .containsExactly("The run waited for 2 workers, but only 1 added to the model.");
    assertThat(judge(true).warnings()).isEmpty();
  }

  @Test
  void shouldNameStepsThatTheSavedModelLacks() throws IOException {
    monitor.restoreCounters(
        monitor.counters().with(Map.of(), new WorkGaps.Lasting(0, 4, 0), null, List.of()));
    push(0, 4, 2);
    push(1, 6, 2);
    monitor.gaps().saved(7);

    assertThat(String.join(" ", judge(true).warnings()))
        .contains("has 7 of the 10 steps", "lacks 4 of the 10 steps");
    assertThat(judge(false).recommended()).isEqualTo(Verdict.Recommended.NONE);
  }

  @Test
  void withoutValidationTheTrainingLossShouldShowDivergenceOnce() throws IOException {
    for (int round = 0; round < 10; round++) {
      push(0, 1, 5 + 20 * round);
    }

    assertThat(metrics)
        .filteredOn(m -> m instanceof Metric.RunEvent e && e.text().contains("is diverging"))
        .hasSize(1);
    Verdict verdict = judge("", true);
    assertThat(verdict.findings())
        .extracting(Verdict.Finding::kind)
        .containsExactly("diverged", "not-validated");
    assertThat(verdict.recommended()).isEqualTo(Verdict.Recommended.NONE);
  }

  @Test
  void aResumedRunShouldKeepItsVerdictUntilItIsValidatedAgain() throws IOException {
    Verdict former =
        new Verdict(
            Verdict.Recommended.NONE,
            List.of(
                FindingKind.WORSE_THAN_START.of("Worse."), FindingKind.IDLE_MACHINE.of("Idle.")));
    monitor.lossWatch().resumeAfter(former);
    push(0, 10, 152);

    assertThat(judge("", true).recommended()).isEqualTo(Verdict.Recommended.NONE);
    assertThat(judge("", true).warnings()).contains("Worse.").doesNotContain("Idle.");
  }

  @Test
  void aStoppedRunShouldSayHowFarItGotAndWhatWasValidated() throws IOException {
    push(0, 2, 2);
    String stopped =
        "The run was stopped after 64 of 320 tokens (20.0 %): why. Resume it to train to the end.";
    assertThat(judge("why", true).warnings())
        .containsExactly(
            stopped, "The last model was not validated. Measure it before you use it.");

    validate(32, 2, false);
    assertThat(judge("why", true).warnings().getLast())
        .contains("not validated; the latest validation was after 32 of 320 tokens");

    validate(64, 2, false);
    assertThat(judge("why", true).warnings()).containsExactly(stopped);
  }

  @Test
  void theBestModelOfAStoppedRunShouldCountAsValidated() throws IOException {
    push(0, 3, 2);
    validate(64, 4, false);

    Verdict verdict = judge("why", true);
    assertThat(verdict.recommended()).isEqualTo(Verdict.Recommended.BEST);
    assertThat(verdict.findings())
        .extracting(Verdict.Finding::kind)
        .containsExactly("stopped", "worse-than-best");
  }

  @Test
  void aResumeThatFinishesShouldNoLongerSayThatTheRunWasStopped() throws IOException {
    push(0, 2, 2);
    monitor.lossWatch().resumeAfter(judge("why", true));
    push(0, 8, 2);

    assertThat(judge("", true).findings())
        .as("it was never validated")
        .extracting(Verdict.Finding::kind)
        .containsExactly("not-validated");
    assertThat(judge(true).findings()).isEmpty();
  }

  @Test
  void aLastingFindingShouldBeInTheVerdictOfALaterStart() throws IOException {
    LastingFindings earlier = new RunMonitor(320, _ -> {}).findings();
    earlier.keepIn(new RunFolder(dir));
    earlier.add(FindingKind.DATA_LEFT_OUT.of("Once."));
    monitor.findings().keepIn(new RunFolder(dir));
    monitor.findings().add(FindingKind.DATA_LEFT_OUT.of("Once."));
    monitor.findings().add(FindingKind.DATA_LEFT_OUT.of("Twice."));
    earlier.keepIn(new RunFolder(dir));
    push(0, 10, 2);

    assertThat(earlier.all()).isEqualTo(judge(true).findings()).hasSize(2);
  }

  @Test
  void theBestCheckpointOfARunFromScratchShouldOutlastAResume() throws IOException {
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir))) {
      StateCheckpoints checkpoints = parts.checkpoints(dir.resolve("checkpoints"), 1, "tiny");
      FlatVector model = parts.model().initialParameters();
      new LowestLoss(checkpoints, Trend.Start.RANDOM)
          .compare(new ModelAt(model, 1, 10), Score.of(3), 7, false, 5.5, false);

      LowestLoss resumed = new LowestLoss(checkpoints, Trend.Start.RANDOM);
      assertThat(
              resumed
                  .compare(new ModelAt(model, 2, 20), Score.of(152), 7, false, 5.5, true)
                  .recommended())
          .isEqualTo(Verdict.Recommended.BEST);
      assertThat(checkpoints.best().version()).isEqualTo(1);
      resumed.measureAgain(8, false, _ -> Score.of(4.5));
      assertThat(
              resumed
                  .compare(new ModelAt(model, 3, 30), Score.of(4), 8, false, 5.5, true)
                  .recommended())
          .as("on other data")
          .isEqualTo(Verdict.Recommended.LAST);
    }
  }
}
