package org.estafette.lab.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.history.AssignedSteps;
import org.estafette.history.History;
import org.estafette.history.HistoryChecker;
import org.estafette.history.HistoryEvent;
import org.estafette.history.PushId;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Histories written by hand, each with one thing wrong. */
class HistoryCheckerTest {
  private static final RoundReport REPORT = new RoundReport(1, 1, 1, 0, 0);

  private final VectorPool pool = VectorPool.unbounded("history", Precision.FLOAT64, 2);
  private final History history = new History(true, new AssignedSteps(false, 1));

  @AfterEach
  void everyVectorIsReleased() {
    assertThat(pool.outstanding()).isZero();
  }

  private PseudoGradient push(long sequence, double value) {
    Lease lease = pool.lease();
    lease.vector().fill(value);
    return new PseudoGradient(header(sequence, 1), lease, REPORT);
  }

  private static Header header(long sequence, long generation) {
    return new Header(7, PeerId.worker(0), 1, sequence, generation, 0, sequence);
  }

  private static Decision.Applied applied(long sequence, long generation, long version) {
    return new Decision.Applied(header(sequence, generation), REPORT, 0, 1, version, false);
  }

  private void sent(long sequence, double value) {
    PseudoGradient p = push(sequence, value);
    history.sent(sequence, PeerId.SERVER, p);
    p.discard();
  }

  private void received(long sequence, double value) {
    PseudoGradient p = push(sequence, value);
    history.received(sequence, PeerId.SERVER, 1, p);
    p.discard();
    history.beforeEvent(sequence, PeerId.SERVER, 1, new Event.TimerFired("", sequence));
  }

  private List<Guarantee> broken() {
    return HistoryChecker.check(history, true, history.undecided()).stream()
        .map(Violation::guarantee)
        .toList();
  }

  @Test
  void aGoodHistoryBreaksNothing() {
    history.serverStarted(0, 1, 0);
    for (int i = 1; i <= 3; i++) {
      sent(i, i);
      received(i, i);
      history.decided(i, PeerId.SERVER, applied(i, 1, i));
    }
    sent(4, 4);
    received(4, 4);
    history.decided(4, PeerId.SERVER, new Decision.Refused(header(4, 1), Refusal.TOO_STALE, ""));
    sent(5, 5);
    received(5, 5); // In flight.
    assertThat(broken()).isEmpty();
  }

  @Test
  void aPushAppliedTwiceShouldBeDetected() {
    history.serverStarted(0, 1, 0);
    sent(1, 1);
    sent(1, 1);
    received(1, 1);
    history.decided(1, PeerId.SERVER, applied(1, 1, 1));
    received(1, 1);
    history.decided(2, PeerId.SERVER, applied(1, 1, 2));
    assertThat(broken()).containsExactly(Guarantee.APPLIED_AT_MOST_ONCE);
  }

  @Test
  void aPushAppliedAgainAfterARestartUndidItIsNoFault() {
    history.serverStarted(0, 1, 0);
    sent(1, 1);
    received(1, 1);
    history.decided(1, PeerId.SERVER, applied(1, 1, 1));
    history.died(2, PeerId.SERVER, 1);
    history.serverStarted(3, 2, 0);
    sent(1, 1);
    received(1, 1);
    history.decided(4, PeerId.SERVER, applied(1, 2, 1));
    assertThat(broken()).isEmpty();
  }

  @Test
  void anAlteredVectorShouldBeDetected() {
    history.serverStarted(0, 1, 0);
    sent(1, 1);
    received(1, 1 + 1e-15);
    history.decided(1, PeerId.SERVER, applied(1, 1, 1));
    assertThat(broken()).containsExactly(Guarantee.UNALTERED);
  }

  @Test
  void aSkippedVersionShouldBeDetected() {
    history.serverStarted(0, 1, 0);
    sent(1, 1);
    received(1, 1);
    history.decided(1, PeerId.SERVER, applied(1, 1, 2));
    assertThat(broken()).containsExactly(Guarantee.VERSIONS_INCREASE);
  }

  @Test
  void twoServersAtATimeShouldBeDetected() {
    history.serverStarted(0, 1, 0);
    history.serverStarted(1, 2, 0);
    assertThat(broken()).containsExactly(Guarantee.ONE_EPOCH_ACCEPTS);
  }

  @Test
  void aServerUnderAnOldGenerationShouldBeDetected() {
    history.serverStarted(0, 3, 0);
    history.died(1, PeerId.SERVER, 1);
    history.serverStarted(2, 3, 0);
    assertThat(broken()).containsExactly(Guarantee.ONE_EPOCH_ACCEPTS);
  }

  @Test
  void aPushOfAnotherGenerationShouldBeDetected() {
    history.serverStarted(0, 2, 0);
    sent(1, 1);
    received(1, 1);
    history.decided(1, PeerId.SERVER, applied(1, 1, 1));
    assertThat(broken()).containsExactly(Guarantee.ONE_EPOCH_ACCEPTS);
  }

  @Test
  void aPushThatVanishesShouldBeDetected() {
    history.serverStarted(0, 1, 0);
    sent(1, 1);
    assertThat(broken()).containsExactly(Guarantee.ACCOUNTED_FOR);
  }

  @Test
  void aPushThatWasNeverSentShouldBeDetected() {
    history.serverStarted(0, 1, 0);
    received(1, 1);
    history.decided(1, PeerId.SERVER, applied(1, 1, 1));
    assertThat(broken()).contains(Guarantee.APPLIED_ONLY_WHAT_CAME);
  }

  @Test
  void whatWaitsInAServerThatDiesIsLostAndCounted() {
    history.serverStarted(0, 1, 0);
    sent(1, 1);
    received(1, 1);
    history.died(2, PeerId.SERVER, 1);
    assertThat(broken()).isEmpty();
    assertThat(history.events().getLast())
        .isEqualTo(new HistoryEvent.Lost(2, PushId.of(header(1, 1)), "gone with the server"));
  }

  @Test
  void theReplayShouldEqualTheParametersAndNothingElse() {
    history.serverStarted(0, 1, 0);
    OuterOptimizer outer = outer();
    Float64Vector x = Float64Vector.zeros(2);
    for (int i = 1; i <= 5; i++) {
      sent(i, i);
      received(i, i);
      PseudoGradient p = push(i, i);
      outer.apply(x, new Float64Vector[] {(Float64Vector) p.delta().vector()}, new double[] {1}, 1);
      p.discard();
      history.decided(i, PeerId.SERVER, applied(i, 1, i));
    }
    assertThat(Replay.compare(history, Float64Vector.zeros(2), outer(), false, x)).isNull();
    x.set(1, Math.nextUp(x.get(1)));
    Violation v = Replay.compare(history, Float64Vector.zeros(2), outer(), false, x);
    assertThat(v).isNotNull();
    assertThat(v.guarantee()).isEqualTo(Guarantee.PARAMETERS_ARE_THE_REPLAY);
    assertThat(v.detail()).startsWith("element 1 ");
  }

  private static OuterOptimizer outer() {
    return new LinearOuter(new DelayedNesterov(0.7, 0.9, 2, 0.1), 2, Precision.FLOAT64);
  }
}
