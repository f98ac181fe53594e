package org.estafette.lab.history.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.estafette.algorithm.peer.Peer;
import org.estafette.history.PeerEvent;
import org.estafette.history.PeerHistoryChecker;
import org.estafette.history.VectorDigest;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.estafette.history.WorkerIncarnation;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Checks the history of a run without a server against the guarantees. */
public final class PeerChecker {
  private PeerChecker() {}

  /**
   * What is known of the run besides its history.
   *
   * @param replicas creates a worker anew for the replay; null for no replay
   * @param stableFrom time from which relayed sums must be complete again after the last fault;
   *     infinite if never
   */
  public record Run(
      Invariant invariant,
      @Nullable Function<WorkerIncarnation, Peer> replicas,
      double stableFrom) {}

  /**
   * The result of a check.
   *
   * @param violations the first few violations of each guarantee
   * @param checks number of checks made per guarantee
   */
  public record Result(List<Violation> violations, Map<Guarantee, Long> checks) {}

  /** Checks a history as any run's is checked, and then its vectors. */
  public static Result check(PeerHistory history, Run run) {
    return check(history.usualEvents(), history.events(), run);
  }

  static Result check(List<PeerEvent> usual, List<PeerHistoryEvent> facts, Run run) {
    PeerHistoryCheck.VectorFindings findings = new PeerHistoryCheck.VectorFindings();
    PeerHistoryChecker.check(List.of(new PeerHistoryChecker.Part(0, usual, true, true)), findings);
    Sendings sendings = new Sendings();
    List<PeerHistoryCheck> checks = new ArrayList<>();
    checks.add(sendings);
    if (!(run.invariant() instanceof Invariant.Pairs)) {
      checks.add(new TakenCheck(findings, sendings));
    }
    switch (run.invariant()) {
      case Invariant.RelayedModels l ->
          checks.add(new RelaySumCheck(findings, sendings, l.fill(), run.stableFrom()));
      case Invariant.RelayedGradients l ->
          checks.add(new RelayedGradientsCheck(findings, sendings));
      case Invariant.PushSum l -> checks.add(new PushSumMassCheck(findings, sendings, l));
      case Invariant.Mixing l -> checks.add(new MixingCheck(findings, sendings, l));
      case Invariant.Pairs l -> checks.add(new PairwiseAverageCheck(findings, sendings));
      case Invariant.None l -> {}
    }
    if (run.replicas() != null) {
      checks.add(new ReplayCheck(findings, run.replicas()));
    }
    for (PeerHistoryEvent event : facts) {
      checks.forEach(w -> w.accept(event));
    }
    checks.forEach(PeerHistoryCheck::end);
    return new Result(findings.violations(), findings.checked());
  }

  /** Checks that a method receives the message that its worker reports as averaged. */
  private static final class TakenCheck implements PeerHistoryCheck {
    private final VectorFindings findings;
    private final Sendings sendings;
    private PeerHistoryEvent.@Nullable Sent ended;

    TakenCheck(VectorFindings findings, Sendings sendings) {
      this.findings = findings;
      this.sendings = sendings;
    }

    @Override
    public void accept(PeerHistoryEvent event) {
      if (event instanceof PeerHistoryEvent.Ended e) {
        ended = sendings.sending(e.messageId());
      } else if (event instanceof PeerHistoryEvent.Taken t) {
        PeerHistoryEvent.Sent s = ended;
        ended = null;
        if (s == null) {
          findings.report(
              Guarantee.APPLIED_AT_MOST_ONCE,
              t.at(),
              Texts.format(
                  "%s uses a message from %s that is unknown or was already used",
                  t.who(), t.from()));
          return;
        }
        findings.check(
            VectorDigest.of(s.vector()) == t.digest() && s.tag().mass() == t.mass(),
            Guarantee.UNALTERED,
            t.at(),
            () -> s.messageId() + " is averaged with a different vector or mass than was sent");
      }
    }
  }
}
