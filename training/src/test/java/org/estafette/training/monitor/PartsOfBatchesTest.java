package org.estafette.training.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.peer.PeerProgress;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.training.record.Metric;
import org.estafette.training.record.WorkerMachine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A step on a part of a batch counts as that part. A whole batch has 16 answers here. */
class PartsOfBatchesTest {
  private static final PeerId SLOW = PeerId.worker(0);
  private static final RoundReport TWO_STEPS = new RoundReport(2, 50, 1, 0, 0);

  private final List<Metric.PushRecord> pushes = new ArrayList<>();
  private final RunMonitor monitor =
      new RunMonitor(
          1_000_000,
          metric -> {
            if (metric instanceof Metric.PushRecord push) {
              pushes.add(push);
            }
          });

  @BeforeEach
  void join() {
    monitor.reportRewards(16, List::of);
    monitor.machines().registered(SLOW, new WorkerMachine("mini", null, null, null, false));
    monitor.decided(0, new Decision.Joined(SLOW, 1));
  }

  private static TrainOrder order(double share) {
    return new TrainOrder(2, 0, 0, 0, 1).withShare(share);
  }

  private void applyQuarters() {
    monitor.decided(
        0, new Decision.Assigned(SLOW, new Assignment(1, order(0.25), "", null, null), 0));
    monitor.decided(
        1, new Decision.Applied(new Header(1, SLOW, 1, 1, 1, 0, 1), TWO_STEPS, 0, 1, 1, false));
  }

  private long answers() {
    return Objects.requireNonNull(monitor.now().withUnpushed().rewards()).answers();
  }

  @Test
  void aWorkersSpeedAndAnswersShouldFollowItsSamples() {
    applyQuarters();
    WorkerStatistics statistics = new WorkerStatistics(SLOW.toString());
    pushes.forEach(statistics::add);
    WorkerStatus.Work work = statistics.status(1, monitor.now().validated().rewarded()).work();

    assertThat(work).isEqualTo(new WorkerStatus.Work(0.5, 1, 2, 50, 8L, 0.5));
    assertThat(work.tokensPerSecond()).isEqualTo(50);
    assertThat(pushes.getFirst().answers()).isEqualTo(8);
    assertThat(monitor.work().workerBatches()).isEqualTo(Map.of(SLOW.toString(), 0.5));
  }

  @Test
  void openRoundsShouldCountWithTheirOwnShares() {
    monitor.decided(
        0, new Decision.Assigned(SLOW, new Assignment(1, order(0.25), "", order(0.5), null), 0));
    monitor.stepped(SLOW, 1, new UnpushedSteps(2, 50, 0, 1));
    monitor.stepped(SLOW, 2, new UnpushedSteps(1, 50, 0, 2));
    assertThat(answers()).isEqualTo(16);
  }

  @Test
  void aResumedRunShouldGoOnFromItsSamples() {
    monitor.resume(1000, 30, 10.25, 15);
    applyQuarters();
    assertThat(answers()).isEqualTo(172);
    assertThat(monitor.now().localSteps()).isEqualTo(32);
  }

  @Test
  void aPeersPartsShouldCountUntilTheRunGoesBack() {
    for (int round = 1; round <= 2; round++) {
      monitor.decided(round, new Decision.Mixed(SLOW, TWO_STEPS, round, 1, 0, 1, 0, 0.25));
    }
    assertThat(answers()).isEqualTo(16);
    assertThat(Objects.requireNonNull(monitor.answerShares()).machines().getFirst().answers())
        .isEqualTo(16);

    monitor.goBackToMean(3, new PeerProgress(1, 2, 50, 2, List.of(), Set.of(), 0), 0.5);
    assertThat(answers()).isEqualTo(8);
  }
}
