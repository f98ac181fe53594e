package org.estafette.history.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.history.VectorDigest;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.jspecify.annotations.Nullable;

/** Checks the history of a run without a server against the guarantees. */
public final class PeerChecker {
  private PeerChecker() {}

  /**
   * What is known of the run besides its history.
   *
   * @param invariant what its method keeps true
   * @param methods makes a method as each worker had it, for the replay; null if workers have none
   * @param held messages that each worker holds at the end
   * @param calm second from which on nothing has gone wrong for so long that relayed sums are whole
   *     again; infinite where that does not come
   */
  public record Run(
      Invariant invariant,
      @Nullable Function<WorkerIncarnation, PeerMethod> methods,
      Map<WorkerIncarnation, Integer> held,
      double calm) {}

  /**
   * What was found.
   *
   * @param violations of promises; of each the first few
   * @param held how many things were held against each promise
   */
  public record Result(List<Violation> violations, Map<Guarantee, Long> held) {}

  /** Checks a history. */
  public static Result check(List<PeerHistoryEvent> facts, Run run) {
    PeerHistoryCheck.Findings findings = new PeerHistoryCheck.Findings();
    boolean pairs = run.invariant() instanceof Invariant.Pairs;
    DeliveryCheck letters = new DeliveryCheck(findings, pairs, run.held());
    List<PeerHistoryCheck> watches = new ArrayList<>();
    watches.add(letters);
    if (!pairs) {
      watches.add(new EpochCheck(findings, letters));
      watches.add(new TakenCheck(findings, letters));
    }
    switch (run.invariant()) {
      case Invariant.RelayedModels l ->
          watches.add(new RelaySumCheck(findings, l.fill(), run.calm()));
      case Invariant.RelayedGradients l -> watches.add(new RelayedGradientsCheck(findings));
      case Invariant.PushSum l -> watches.add(new PushSumMassCheck(findings, letters, l));
      case Invariant.Mixing l -> watches.add(new MixingCheck(findings, letters, l));
      case Invariant.Pairs l -> watches.add(new PairwiseAverageCheck(findings, letters));
      case Invariant.None l -> {}
    }
    if (run.methods() != null) {
      watches.add(new ReplayCheck(findings, letters, run.methods()));
    }
    for (PeerHistoryEvent fact : facts) {
      watches.forEach(w -> w.accept(fact));
    }
    watches.forEach(PeerHistoryCheck::end);
    return new Result(findings.violations(), findings.held());
  }

  /** Checks that a method receives the message that its worker reports as averaged. */
  private static final class TakenCheck implements PeerHistoryCheck {
    private final Findings findings;
    private final DeliveryCheck letters;
    private PeerHistoryEvent.@Nullable Ended ended;

    TakenCheck(Findings findings, DeliveryCheck letters) {
      this.findings = findings;
      this.letters = letters;
    }

    @Override
    public void accept(PeerHistoryEvent fact) {
      if (fact instanceof PeerHistoryEvent.Ended e) {
        ended = e;
      } else if (fact instanceof PeerHistoryEvent.Taken t) {
        PeerHistoryEvent.Ended e = ended;
        ended = null;
        if (e == null || !letters.known(e.messageId())) {
          findings.broken(
              Guarantee.APPLIED_AT_MOST_ONCE,
              t.at(),
              t.who() + " takes something of " + t.from() + " that is no message's first use");
          return;
        }
        PeerHistoryEvent.Sent s = letters.sending(e.messageId());
        findings.hold(
            VectorDigest.of(s.vector()) == t.digest() && s.tag().mass() == t.mass(),
            Guarantee.UNALTERED,
            t.at(),
            () -> e.messageId() + " is averaged with another vector, or mass, than was sent");
      }
    }
  }
}
