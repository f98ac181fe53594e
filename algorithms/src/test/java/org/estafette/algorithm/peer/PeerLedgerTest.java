package org.estafette.algorithm.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.ledger.SampleLedger;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.LinkTimes;
import org.estafette.algorithm.server.OpenSteps;
import org.junit.jupiter.api.Test;

/** What virtual time does not show: messages that are lost or late. */
final class PeerLedgerTest implements PeerLedger.Workers {
  private static final PeerId A = PeerId.worker(0);
  private static final PeerId B = PeerId.worker(1);

  private final Map<PeerId, List<AssignedRound>> hands = new HashMap<>();
  private final List<String> told = new ArrayList<>();
  private final RunCoordinator coordinator =
      new RunCoordinator(
          BatchSize.INDIVISIBLE, 8, new SampleLedger(new ShardChoice.Shared(), 2, 1));
  private final PeerLedger ledger =
      new PeerLedger(
          coordinator,
          PeerProgress.NONE,
          PeerPlan.of(1, 2, 100).withTimeout(10),
          PeerLedger.HandOver.TO_NEIGHBOUR,
          this);

  @Override
  public void assign(PeerId worker, List<AssignedRound> rounds, boolean reminder) {
    hands.put(worker, rounds);
  }

  @Override
  public void release(PeerId worker) {
    told.add("release " + worker);
  }

  @Override
  public void decided(Decision decision) {
    if (decision instanceof Decision.Withdrawn lost) {
      told.add("withdraw " + lost.steps());
    }
  }

  @Override
  public void goBack(PeerProgress to, List<PeerId> joining) {
    told.add("back to " + to.steps() + " " + joining);
  }

  private static KnownPeer member(PeerLedger of, PeerId id, boolean divides) {
    of.coordinator().members().admit(id, false, divides);
    return new KnownPeer(id, of.coordinator().members(), new Link(new LinkTimes()));
  }

  private void start(boolean secondHasModel) {
    ledger.joined(
        List.of(member(ledger, A, false), member(ledger, B, false)),
        worker -> worker.equals(A) || secondHasModel,
        0);
  }

  private boolean report(PeerId worker, long round, AssignedRound dealt) {
    return ledger.finished(
        new Decision.Mixed(worker, new RoundReport(2, 20, 1, 1, 0), round, 0, 0, 1, 0, 1),
        new RoundReceipt(dealt.number(), round, round, Map.of(), new byte[0], null, 1, false),
        round);
  }

  private void train(PeerId worker, long round) {
    assertThat(report(worker, round, hands.get(worker).getFirst())).isTrue();
  }

  private PeerProgress mean(long roundOfA, long roundOfB) {
    ledger.beginMean();
    return ledger.endMean(Map.of(A, roundOfA, B, roundOfB));
  }

  @Test
  void aRepeatedReportShouldCountOnce() {
    start(true);
    AssignedRound first = hands.get(A).getFirst();
    train(A, 1);

    assertThat(report(A, 1, first)).isFalse();
    assertThat(mean(1, 0).steps()).isEqualTo(2);
  }

  @Test
  void workersThatAllGoAfterAMeanShouldKeepTheirRounds() {
    start(true);
    train(A, 1);
    train(B, 1);
    mean(1, 1);

    ledger.allGo();
    ledger.left(A, true, 2);
    ledger.left(B, true, 2);

    assertThat(told).containsExactly("back to 4 []");
  }

  /** The ledger of scripts that each go through their own share of the batches. */
  private PeerLedger withoutAssignments() {
    PeerLedger own =
        new PeerLedger(
            new RunCoordinator(BatchSize.INDIVISIBLE, 8, null),
            PeerProgress.NONE,
            PeerPlan.of(1, 2, 100),
            PeerLedger.HandOver.TO_NEIGHBOUR,
            this);
    own.joined(List.of(member(own, A, false), member(own, B, false)), _ -> true, 0);
    return own;
  }

  private static void reportOwn(
      PeerLedger to, PeerId worker, long round, Map<Integer, Long> averaged, boolean timedOut) {
    to.finished(
        new Decision.Mixed(worker, new RoundReport(2, 20, 1, 1, 0), round, 0, 0, 1, 0, 1),
        new RoundReceipt(0, round, round, averaged, new byte[0], null, 1, timedOut),
        round);
  }

  @Test
  void aWorkerThatIsOutOfDataShouldStayUntilANeighbourHasItsLastRound() {
    PeerLedger own = withoutAssignments();
    reportOwn(own, A, 1, Map.of(B.slot(), 1L), false);
    reportOwn(own, B, 1, Map.of(A.slot(), 1L), false);
    assertThat(own.dispensable(List.of(A))).contains(List.of());
    assertThat(own.dispensable(List.of(A, B))).as("only a mean can save them").isEmpty();

    reportOwn(own, B, 2, Map.of(A.slot(), 2L), false);

    assertThat(own.dispensable(List.of(A))).contains(List.of(A));
    own.left(A, true, 3);
    assertThat(told).isEmpty();
  }

  @Test
  void aWorkerThatIsOutOfDataShouldGoIfItsLastMessageIsLost() {
    PeerLedger own = withoutAssignments();
    reportOwn(own, A, 1, Map.of(), false);
    reportOwn(own, B, 1, Map.of(), true);

    assertThat(own.dispensable(List.of(A))).contains(List.of(A));
  }

  @Test
  void aMeanShouldNotCountRoundsThatEndedAfterTheirWorkerAnswered() {
    start(true);
    ledger.beginMean();
    train(A, 1);
    train(B, 1);

    PeerProgress mean = ledger.endMean(Map.of(A, 0L, B, 1L));

    assertThat(mean.tokens()).isEqualTo(20);
    assertThat(mean.open()).extracting(OpenSteps::start).containsExactly(0L, 2L);
  }

  @Test
  void aStuckWorkersStepsShouldGoToAnIdleOneAndBeNamedIfTheyComeAfterAll() {
    start(true);
    AssignedRound stuck = hands.get(B).getFirst();
    train(A, 1);
    train(A, 2);
    ledger.tick(5);
    assertThat(hands.get(A)).isEmpty();

    ledger.tick(100);
    train(A, 3);
    train(A, 4);

    assertThat(report(B, 1, stuck)).isFalse();
    assertThat(mean(4, 1)).isEqualTo(new PeerProgress(4, 8, 80, 8, List.of(), Set.of(), 2));
  }

  @Test
  void aWorkerThatCannotDivideABatchShouldGetWholeOnesAmongTheOthersParts() {
    int batch = 8;
    PeerLedger mixed =
        new PeerLedger(
            new RunCoordinator(
                new BatchSize(batch, 0), 20, new SampleLedger(new ShardChoice.Shared(), 1, batch)),
            PeerProgress.NONE,
            PeerPlan.of(1, 1, 100),
            PeerLedger.HandOver.TO_NEIGHBOUR,
            this);
    KnownPeer dividing = member(mixed, A, true);
    dividing.pace = new RoundPace(1, 1, 1, 3.0 / batch);
    mixed.joined(List.of(dividing, member(mixed, B, false)), _ -> true, 0);
    int[] trained = new int[20 * batch];

    for (int round = 1; round < 200; round++) {
      PeerId worker = round % 2 == 0 ? A : B;
      for (AssignedRound dealt : hands.get(worker)) {
        Samples samples = dealt.samples(batch);
        assertThat(samples.areWholeBatches(batch)).isEqualTo(worker.equals(B));
        for (int i = 0; i < samples.count(); i++) {
          trained[(int) samples.first() + i]++;
        }
        mixed.finished(
            new Decision.Mixed(worker, new RoundReport(1, 10, 1, 1, 0), round, 0, 0, 1, 0, 1),
            new RoundReceipt(
                dealt.number(), round, round, Map.of(), new byte[0], null, dealt.share(), false),
            round);
      }
    }

    assertThat(trained).containsOnly(1);
    assertThat(mixed.coordinator().finished()).isTrue();
  }

  @Test
  void theLastHolderShouldHandInItsModelAtOnceAndAgainAfterItsRound() {
    start(false);
    train(A, 1);
    ledger.leaving(A, false, 1);
    assertThat(ledger.settle(false, 1)).isTrue();
    mean(1, 0);
    assertThat(ledger.settle(false, 1)).isFalse();

    train(A, 2);
    ledger.leaving(A, true, 2);
    assertThat(ledger.settle(false, 2)).isTrue();
    assertThat(told).isEmpty();
    mean(2, 0);

    assertThat(ledger.settle(false, 2)).isFalse();
    assertThat(told).containsExactly("release worker-0", "back to 4 [worker-1]");
  }
}
