package org.estafette.lab.history.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.history.VectorDigest;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.estafette.memory.Float64Vector;
import org.junit.jupiter.api.Test;

/** Histories without a server, written by hand: each violates one guarantee, or none. */
class PeerCheckerTest {
  private static final WorkerIncarnation ZERO = new WorkerIncarnation(PeerId.worker(0), 1);
  private static final WorkerIncarnation ONE = new WorkerIncarnation(PeerId.worker(1), 1);

  private final List<PeerHistoryEvent> facts = new ArrayList<>();

  private List<Guarantee> broken(Invariant invariant, Map<WorkerIncarnation, Integer> held) {
    return PeerChecker.check(
            facts, new PeerChecker.Run(invariant, null, held, Double.POSITIVE_INFINITY))
        .violations()
        .stream()
        .map(Violation::guarantee)
        .toList();
  }

  private static Float64Vector vector(double x) {
    return Float64Vector.of(x);
  }

  private static Neighbourhood around(WorkerIncarnation self, WorkerIncarnation other) {
    List<PeerId> there = List.of(other.id());
    return new Neighbourhood(self.id(), 2, there, there, 0.5, List.of(0.5), List.of(0.5));
  }

  private void graph(long generation) {
    facts.add(new PeerHistoryEvent.Wired(0, ZERO, generation, around(ZERO, ONE)));
    facts.add(new PeerHistoryEvent.Wired(0, ONE, generation, around(ONE, ZERO)));
  }

  /** Worker 1 sends worker 0 half of what it has. */
  private MessageId sent(long sequence, long generation, long round, boolean model) {
    Header h = new Header(1, ONE.id(), 1, sequence, generation, round, round);
    MessageId messageId = MessageId.of(h, ZERO.id());
    facts.add(
        new PeerHistoryEvent.Sent(1, messageId, h, new ExchangeTag(0, 0, 0.5), model, vector(2)));
    return messageId;
  }

  private void received(MessageId messageId) {
    facts.add(new PeerHistoryEvent.Received(1, messageId, ZERO, VectorDigest.of(vector(2))));
  }

  private void averaged(MessageId messageId) {
    facts.add(new PeerHistoryEvent.Ended(1, messageId, ZERO, Ending.AVERAGED));
    facts.add(new PeerHistoryEvent.Taken(1, ZERO, ONE.id(), 0, 0.5, VectorDigest.of(vector(2))));
  }

  private void begin() {
    graph(1);
    facts.add(new PeerHistoryEvent.Began(0, ZERO, vector(3)));
    facts.add(new PeerHistoryEvent.Began(0, ONE, vector(4)));
  }

  @Test
  void aPushThatIsSentAndReceivedOnceShouldViolateNothing() {
    begin();
    MessageId messageId = sent(1, 1, 1, false);
    received(messageId);
    averaged(messageId);
    facts.add(new PeerHistoryEvent.Averaged(1, ZERO, vector(5), 1.5, false));
    facts.add(new PeerHistoryEvent.Averaged(1, ONE, vector(2), 0.5, false));
    assertThat(broken(new Invariant.PushSum(true, false), Map.of())).isEmpty();
  }

  @Test
  void aWeightThatIsNotAbove0ShouldBeDetected() {
    graph(1);
    facts.add(new PeerHistoryEvent.Began(0, ONE, vector(4)));
    MessageId messageId = sent(1, 1, 1, false);
    facts.add(new PeerHistoryEvent.Lost(1, messageId, "lost in transit"));
    MessageId other = sent(2, 1, 1, false);
    facts.add(new PeerHistoryEvent.Lost(1, other, "lost in transit"));
    facts.add(new PeerHistoryEvent.Averaged(1, ONE, vector(0), 0, false));
    assertThat(broken(new Invariant.PushSum(true, false), Map.of()))
        .containsExactly(Guarantee.WEIGHTS_POSITIVE);
  }

  @Test
  void aWeightThatIsLostShouldBeDetected() {
    begin();
    MessageId messageId = sent(1, 1, 1, false);
    received(messageId);
    averaged(messageId);
    facts.add(new PeerHistoryEvent.Averaged(1, ZERO, vector(5), 1.25, false));
    assertThat(broken(new Invariant.PushSum(true, false), Map.of()))
        .containsExactly(Guarantee.MASS_CONSERVED);
  }

  @Test
  void onlyANewerModelMaySupersedeAnother() {
    begin();
    MessageId older = sent(1, 1, 1, true);
    MessageId newer = sent(2, 1, 2, true);
    received(newer);
    received(older);
    facts.add(new PeerHistoryEvent.Ended(1, older, ZERO, Ending.SUPERSEDED));
    averaged(newer);
    assertThat(broken(new Invariant.None(), Map.of())).isEmpty();
    MessageId newest = sent(3, 1, 3, true);
    received(newest);
    facts.add(new PeerHistoryEvent.Ended(1, newest, ZERO, Ending.SUPERSEDED));
    assertThat(broken(new Invariant.None(), Map.of()))
        .containsExactly(Guarantee.SUPERSEDED_BY_NEWER);
  }

  @Test
  void anOlderModelAfterANewerOneShouldBeDetected() {
    begin();
    MessageId older = sent(1, 1, 1, true);
    MessageId newer = sent(2, 1, 2, true);
    received(older);
    received(newer);
    averaged(newer);
    averaged(older);
    assertThat(broken(new Invariant.None(), Map.of())).containsExactly(Guarantee.VERSIONS_INCREASE);
  }

  @Test
  void aMessageOfAnotherGenerationOrOfNoNeighbourShouldBeDetected() {
    begin();
    MessageId messageId = sent(1, 1, 1, true);
    received(messageId);
    graph(2);
    averaged(messageId);
    assertThat(broken(new Invariant.None(), Map.of())).containsExactly(Guarantee.EPOCHS_FENCE);
  }

  @Test
  void messagesPendingAtTheEndShouldBeHeldByAWorker() {
    begin();
    received(sent(1, 1, 1, true));
    assertThat(broken(new Invariant.None(), Map.of(ZERO, 1))).isEmpty();
    assertThat(broken(new Invariant.None(), Map.of())).containsExactly(Guarantee.ACCOUNTED_FOR);
    facts.add(new PeerHistoryEvent.Gone(2, ZERO));
    assertThat(broken(new Invariant.None(), Map.of())).isEmpty();
  }

  @Test
  void aMessageThatIsStillHeldAfterItsAverageShouldBeDetected() {
    begin();
    MessageId messageId = sent(1, 1, 1, true);
    received(messageId);
    averaged(messageId);
    assertThat(broken(new Invariant.None(), Map.of(ZERO, 1)))
        .containsExactly(Guarantee.ACCOUNTED_FOR);
  }

  @Test
  void aDuplicateShouldHaveItsOwnOutcome() {
    begin();
    MessageId messageId = sent(1, 1, 1, true);
    facts.add(new PeerHistoryEvent.Duplicated(1, messageId));
    received(messageId);
    received(messageId);
    averaged(messageId);
    assertThat(broken(new Invariant.None(), Map.of(ZERO, 1))).isEmpty();
    facts.add(new PeerHistoryEvent.Refused(1, messageId, ZERO, Refusal.DUPLICATE));
    assertThat(broken(new Invariant.None(), Map.of())).isEmpty();
  }
}
