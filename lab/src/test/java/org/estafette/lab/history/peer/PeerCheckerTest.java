package org.estafette.lab.history.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.history.MessageId;
import org.estafette.history.VectorDigest;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.estafette.history.WorkerIncarnation;
import org.estafette.memory.Float64Vector;
import org.junit.jupiter.api.Test;

/** Histories without a server, written by hand: each violates one guarantee, or none. */
class PeerCheckerTest {
  private static final WorkerIncarnation ZERO = new WorkerIncarnation(PeerId.worker(0), 1);
  private static final WorkerIncarnation ONE = new WorkerIncarnation(PeerId.worker(1), 1);

  private final List<PeerHistoryEvent> facts = new ArrayList<>();

  private List<Guarantee> broken(Invariant invariant) {
    return PeerChecker.check(
            List.of(), facts, new PeerChecker.Run(invariant, null, Double.POSITIVE_INFINITY))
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
  private MessageId sent(long sequence, long generation, long round) {
    Header h = new Header(1, ONE.id(), 1, sequence, generation, round, round);
    MessageId messageId = MessageId.of(h, ZERO.id());
    facts.add(new PeerHistoryEvent.Sent(1, messageId, h, new ExchangeTag(0, 0, 0.5), vector(2)));
    return messageId;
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
    MessageId messageId = sent(1, 1, 1);
    averaged(messageId);
    facts.add(new PeerHistoryEvent.Averaged(1, ZERO, vector(5), 1.5));
    facts.add(new PeerHistoryEvent.Averaged(1, ONE, vector(2), 0.5));
    assertThat(broken(new Invariant.PushSum(true, false))).isEmpty();
  }

  @Test
  void aWeightThatIsNotAbove0ShouldBeDetected() {
    graph(1);
    facts.add(new PeerHistoryEvent.Began(0, ONE, vector(4)));
    sent(1, 1, 1);
    sent(2, 1, 1);
    facts.add(new PeerHistoryEvent.Averaged(1, ONE, vector(0), 0));
    assertThat(broken(new Invariant.PushSum(true, false)))
        .containsExactly(Guarantee.WEIGHTS_POSITIVE);
  }

  @Test
  void aWeightThatIsLostShouldBeDetected() {
    begin();
    MessageId messageId = sent(1, 1, 1);
    averaged(messageId);
    facts.add(new PeerHistoryEvent.Averaged(1, ZERO, vector(5), 1.25));
    assertThat(broken(new Invariant.PushSum(true, false)))
        .containsExactly(Guarantee.MASS_CONSERVED);
  }
}
