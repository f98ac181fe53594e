package org.estafette.lab.history.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.estafette.algorithm.peer.Peer;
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
   * @param invariant the invariant of its method
   * @param replicas creates a worker anew for the replay; null for no replay
   * @param held messages that each worker holds at the end
   * @param stableFrom time from which relayed sums must be complete again after the last fault;
   *     infinite if never
   */
  public record Run(
      Invariant invariant,
      @Nullable Function<WorkerIncarnation, Peer> replicas,
      Map<WorkerIncarnation, Integer> held,
      double stableFrom) {}

  /**
   * The result of a check.
   *
   * @param violations the first few violations of each guarantee
   * @param checks number of checks made per guarantee
   */
  public record Result(List<Violation> violations, Map<Guarantee, Long> checks) {}

  /** Checks a history. */
  public static Result check(List<PeerHistoryEvent> facts, Run run) {
    PeerHistoryCheck.Findings findings = new PeerHistoryCheck.Findings();
    boolean pairs = run.invariant() instanceof Invariant.Pairs;
    DeliveryCheck deliveries = new DeliveryCheck(findings, pairs, run.held());
    List<PeerHistoryCheck> checks = new ArrayList<>();
    checks.add(deliveries);
    if (!pairs) {
      checks.add(new GenerationCheck(findings, deliveries));
      checks.add(new TakenCheck(findings, deliveries));
    }
    switch (run.invariant()) {
      case Invariant.RelayedModels l ->
          checks.add(new RelaySumCheck(findings, deliveries, l.fill(), run.stableFrom()));
      case Invariant.RelayedGradients l ->
          checks.add(new RelayedGradientsCheck(findings, deliveries));
      case Invariant.PushSum l -> checks.add(new PushSumMassCheck(findings, deliveries, l));
      case Invariant.Mixing l -> checks.add(new MixingCheck(findings, deliveries, l));
      case Invariant.Pairs l -> checks.add(new PairwiseAverageCheck(findings, deliveries));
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
    private final Findings findings;
    private final DeliveryCheck deliveries;
    private PeerHistoryEvent.@Nullable Ended ended;

    TakenCheck(Findings findings, DeliveryCheck deliveries) {
      this.findings = findings;
      this.deliveries = deliveries;
    }

    @Override
    public void accept(PeerHistoryEvent event) {
      if (event instanceof PeerHistoryEvent.Ended e) {
        ended = e;
      } else if (event instanceof PeerHistoryEvent.Taken t) {
        PeerHistoryEvent.Ended e = ended;
        ended = null;
        if (e == null || !deliveries.known(e.messageId())) {
          findings.report(
              Guarantee.APPLIED_AT_MOST_ONCE,
              t.at(),
              t.who()
                  + " uses a message from "
                  + t.from()
                  + " that is unknown or was already used");
          return;
        }
        PeerHistoryEvent.Sent s = deliveries.sending(e.messageId());
        findings.check(
            VectorDigest.of(s.vector()) == t.digest() && s.tag().mass() == t.mass(),
            Guarantee.UNALTERED,
            t.at(),
            () -> e.messageId() + " is averaged with a different vector or mass than was sent");
      }
    }
  }
}
