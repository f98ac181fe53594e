package org.estafette.algorithm.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.algorithm.scheduler.Constants.MOST_WEIGHT;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.OptimizerLimits;
import org.estafette.algorithm.scheduler.Scheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the coordinator gives the peers their work and weights. */
final class PeerMembershipTest implements PeerMembership.Workers {
  private static final PeerId FAST = PeerId.worker(0);
  private static final PeerId SLOW = PeerId.worker(1);

  private final Map<PeerId, RoundPace> paces = new HashMap<>();
  private final PeerMembership membership =
      new PeerMembership(
          new PeerLedger(
              new RunCoordinator(BatchSize.INDIVISIBLE, Long.MAX_VALUE, null),
              PeerProgress.NONE,
              PeerPlan.of(1, 1, 100),
              PeerLedger.HandOver.TO_NEIGHBOUR,
              this),
          new PeerPaces(
              Scheduler.ofPeers(
                  new LocalSteps.ByCost(1, 0.3),
                  BatchSize.INDIVISIBLE,
                  new OptimizerLimits(Double.NaN, MOST_WEIGHT, false),
                  Integer.MAX_VALUE),
              true,
              new PeerPaces.Limits(_ -> 8, MOST_WEIGHT, () -> 10_000, false)),
          false,
          GuardPlan.STANDARD,
          this);
  private long rounds;
  private int neighboursHeard = 1;

  private void join(int firstSlot, int count, boolean hasModel, double secondsPerStep) {
    List<PeerId> ids =
        IntStream.range(firstSlot, firstSlot + count).mapToObj(PeerId::worker).toList();

    ids.forEach(id -> membership.joined(id, secondsPerStep));
    membership.enter(ids, _ -> hasModel, 0);
  }

  private void report(PeerId worker, double seconds) {
    RoundReport report = new RoundReport(1, 100, seconds, 1, 0);
    membership.finished(
        new Decision.Mixed(worker, report, rounds, neighboursHeard, 0, 1, 0, 1),
        new RoundReceipt(0, 0, 0, Map.of(), new byte[0], null, 1, false),
        2 * rounds);
  }

  private void train(int count) {
    for (int i = 0; i < count; i++) {
      rounds++;
      report(FAST, 1);
      report(SLOW, 2);
    }
  }

  @Test
  void theFirstPacesShouldWaitForAWorkerThatIsOnlyARoundBehind() {
    join(0, 3, true, Double.NaN);
    train(2);
    assertThat(paces).isEmpty();

    report(PeerId.worker(2), 2);
    assertThat(paces).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({"1, false, NaN", "1, true, NaN", "40, false, NaN", "40, false, 2"})
  void workersThatNeverReportShouldNotKeepTheOthersFromTheirPaces(
      int silent, boolean hasModel, double announcedSeconds) {
    join(0, 2, true, Double.NaN);
    join(2, silent, hasModel, announcedSeconds);

    train(3);

    assertThat(paces).as("only those who train share the weights").containsOnlyKeys(FAST, SLOW);
    assertThat(paces.get(FAST).length()).isGreaterThan(paces.get(SLOW).length());
  }

  @Test
  void workersThatASilentOneKeepsApartShouldGetNoWeights() {
    join(0, 2, true, Double.NaN);
    join(2, 1, false, Double.NaN);
    neighboursHeard = 0;

    train(10);

    assertThat(paces).isEmpty();
  }

  @Test
  void pacesShouldFollowTheSpeedsWhileANewcomerIsSilent() {
    join(0, 2, true, Double.NaN);
    train(1);
    assertThat(paces.get(FAST).steps()).isEqualTo(2);
    join(2, 1, false, Double.NaN);

    for (int i = 0; i < 20; i++) {
      rounds++;
      report(FAST, 2);
      report(SLOW, 2);
    }

    assertThat(paces.get(FAST).steps()).isEqualTo(1);
  }

  @Override
  public void pace(PeerId worker, RoundPace pace) {
    paces.put(worker, pace);
  }

  @Override
  public void leaveOut(PeerId worker) {}

  @Override
  public void callBack(PeerId worker) {}

  @Override
  public void decided(Decision decision) {}

  @Override
  public void assign(PeerId worker, List<AssignedRound> dealt, boolean reminder) {}

  @Override
  public void release(PeerId worker) {}

  @Override
  public void goBack(PeerProgress to, List<PeerId> joining) {}
}
