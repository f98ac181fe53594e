package org.estafette.history.peer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.Ending;
import org.estafette.history.VectorDigest;
import org.estafette.history.Violation.Guarantee;
import org.estafette.memory.FlatVector;

/**
 * Averages in pairs: a question is answered once, its answer taken once, and what a worker has is
 * what it had less its steps, less the halves that it gave, plus those that it took.
 */
final class PairwiseAverageCheck implements PeerHistoryCheck {
  private static final int ANSWER = 1;

  private final Findings findings;
  private final DeliveryCheck letters;
  private final Map<WorkerIncarnation, FlatVector> expected = new HashMap<>();
  private final Map<RequestId, Long> answers = new HashMap<>();
  private final Set<RequestId> taken = new HashSet<>();
  private final Set<WorkerIncarnation> joined = new HashSet<>();

  /** Identifies a request by sender, incarnation, number and recipient. */
  private record RequestId(int probe, long incarnation, long number, WorkerIncarnation of) {}

  PairwiseAverageCheck(Findings findings, DeliveryCheck letters) {
    this.findings = findings;
    this.letters = letters;
  }

  @Override
  public void accept(PeerHistoryEvent fact) {
    switch (fact) {
      case PeerHistoryEvent.Joined f -> joined.add(f.who());
      case PeerHistoryEvent.Stepped f -> {
        FlatVector x = expected.get(f.who());
        if (x != null && f.delta().isFinite()) {
          x.axpy(-1, f.delta());
        }
      }
      case PeerHistoryEvent.Sent f when !f.tag().isAnswer() && f.tag().exchange() == ANSWER ->
          answered(f);
      case PeerHistoryEvent.Ended f
          when f.ending() == Ending.AVERAGED && letters.known(f.messageId()) ->
          averaged(f, letters.sending(f.messageId()));
      case PeerHistoryEvent.ParametersChanged f -> parametersChanged(f);
      default -> {}
    }
  }

  private void answered(PeerHistoryEvent.Sent f) {
    RequestId q =
        new RequestId(f.messageId().to(), f.header().version(), f.header().round(), f.who());
    long digest = VectorDigest.of(f.vector());
    Long before = answers.putIfAbsent(q, digest);
    if (before == null) {
      FlatVector x = expected.get(f.who());
      if (x != null) {
        x.axpy(-1, f.vector());
      }
    } else {
      findings.hold(
          before == digest,
          Guarantee.MASS_CONSERVED,
          f.at(),
          () -> f.messageId() + " repeats an answer with another half");
    }
  }

  private void averaged(PeerHistoryEvent.Ended f, PeerHistoryEvent.Sent s) {
    if (s.tag().exchange() != ANSWER) {
      return;
    }
    RequestId q =
        new RequestId(f.by().id().slot(), s.header().version(), s.header().round(), s.who());
    findings.hold(
        taken.add(q),
        Guarantee.APPLIED_AT_MOST_ONCE,
        f.at(),
        () -> f.messageId() + " answers a question whose answer was taken before");
    FlatVector x = expected.get(f.by());
    if (x != null) {
      x.axpy(1, s.vector());
    }
  }

  private void parametersChanged(PeerHistoryEvent.ParametersChanged f) {
    FlatVector x = expected.get(f.who());
    if (x != null && !joined.remove(f.who())) {
      long i = PeerHistoryCheck.differs(f.x(), x);
      findings.hold(
          i < 0,
          Guarantee.MASS_CONSERVED,
          f.at(),
          () -> f.who() + ": " + PeerHistoryCheck.difference(i, f.x(), x));
    }
    expected.put(f.who(), PeerHistory.copy(f.x()));
  }
}
