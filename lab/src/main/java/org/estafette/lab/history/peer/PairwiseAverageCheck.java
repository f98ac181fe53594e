package org.estafette.lab.history.peer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.Ending;
import org.estafette.history.VectorDigest;
import org.estafette.history.Violation.Guarantee;
import org.estafette.history.WorkerIncarnation;
import org.estafette.memory.FlatVector;

/**
 * Checks pairwise averaging: each request is answered once and each answer applied once, and a
 * worker's parameters change only by its own steps and by the half differences that it sends and
 * receives.
 */
final class PairwiseAverageCheck implements PeerHistoryCheck {
  private static final int ANSWER = 1;

  private final VectorFindings findings;
  private final Sendings sendings;
  private final Map<WorkerIncarnation, FlatVector> expected = new HashMap<>();
  private final Map<RequestId, Long> answers = new HashMap<>();
  private final Set<RequestId> taken = new HashSet<>();
  private final Set<WorkerIncarnation> joined = new HashSet<>();

  /** Identifies a request by sender, incarnation, number and recipient. */
  private record RequestId(int sender, long incarnation, long number, WorkerIncarnation of) {}

  PairwiseAverageCheck(VectorFindings findings, Sendings sendings) {
    this.findings = findings;
    this.sendings = sendings;
  }

  @Override
  public void accept(PeerHistoryEvent event) {
    switch (event) {
      case PeerHistoryEvent.Joined f -> joined.add(f.who());
      case PeerHistoryEvent.Stepped f -> {
        FlatVector x = expected.get(f.who());
        if (x != null && f.delta().isFinite()) {
          x.axpy(-1, f.delta());
        }
      }
      case PeerHistoryEvent.Sent f when !f.tag().isAnswer() && f.tag().exchange() == ANSWER ->
          answered(f);
      case PeerHistoryEvent.Ended f when f.ending() == Ending.AVERAGED -> averaged(f);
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
      findings.check(
          before == digest,
          Guarantee.MASS_CONSERVED,
          f.at(),
          () -> f.messageId() + " repeats an answer with a different vector");
    }
  }

  private void averaged(PeerHistoryEvent.Ended f) {
    PeerHistoryEvent.Sent s = sendings.sending(f.messageId());
    if (s == null || s.tag().exchange() != ANSWER) {
      return;
    }
    RequestId q =
        new RequestId(f.by().id().slot(), s.header().version(), s.header().round(), s.who());
    findings.check(
        taken.add(q),
        Guarantee.APPLIED_AT_MOST_ONCE,
        f.at(),
        () -> f.messageId() + " answers a request whose answer was already applied");
    FlatVector x = expected.get(f.by());
    if (x != null) {
      x.axpy(1, s.vector());
    }
  }

  private void parametersChanged(PeerHistoryEvent.ParametersChanged f) {
    FlatVector x = expected.get(f.who());
    if (x != null && !joined.remove(f.who())) {
      findings.checkClose(f.x(), x, Guarantee.MASS_CONSERVED, f.at(), () -> f.who() + ": ");
    }
    expected.put(f.who(), PeerHistory.copy(f.x()));
  }
}
