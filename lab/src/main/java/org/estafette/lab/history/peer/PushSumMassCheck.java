package org.estafette.lab.history.peer;

import java.util.HashMap;
import java.util.Map;
import org.estafette.history.Violation.Guarantee;
import org.estafette.history.WorkerIncarnation;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a push-sum worker's mass is what it kept, trained and received. Since each message is
 * counted once or reported lost, conservation over all workers and messages follows.
 */
final class PushSumMassCheck implements PeerHistoryCheck {
  private final VectorFindings findings;
  private final Sendings sendings;
  private final Invariant.PushSum invariant;
  private final Map<WorkerIncarnation, Account> accounts = new HashMap<>();

  /** A worker's mass, and the mass sent over its edges in this generation. */
  private static final class Account {
    final FlatVector x;
    double weight = 1;
    long generation = Long.MIN_VALUE;
    final Map<Integer, PeerHistoryEvent.Sent> given = new HashMap<>();
    final Map<Integer, PeerHistoryEvent.Sent> taken = new HashMap<>();

    Account(FlatVector x) {
      this.x = PeerHistory.copy(x);
    }

    void move(double sign, PeerHistoryEvent.Sent now, PeerHistoryEvent.@Nullable Sent before) {
      x.axpy(sign, now.vector());
      weight += sign * now.tag().mass();
      if (before != null) {
        x.axpy(-sign, before.vector());
        weight -= sign * before.tag().mass();
      }
    }
  }

  PushSumMassCheck(VectorFindings findings, Sendings sendings, Invariant.PushSum invariant) {
    this.findings = findings;
    this.sendings = sendings;
    this.invariant = invariant;
  }

  @Override
  public void accept(PeerHistoryEvent event) {
    switch (event) {
      case PeerHistoryEvent.Began f -> {
        Account former = accounts.put(f.who(), new Account(f.x()));
        if (former != null) {
          accounts.get(f.who()).generation = former.generation;
        }
      }
      case PeerHistoryEvent.Wired f -> wired(f);
      case PeerHistoryEvent.Trained f -> {
        Account a = accounts.get(f.who());
        if (a != null) {
          a.x.axpy(invariant.weighted() ? -a.weight : -1, f.delta());
        }
      }
      case PeerHistoryEvent.Sent f when !f.tag().isAnswer() -> {
        Account a = accounts.get(f.who());
        if (a != null) {
          PeerHistoryEvent.Sent before = a.given.put(f.messageId().to(), f);
          a.move(-1, f, invariant.cumulative() ? before : null);
        }
      }
      case PeerHistoryEvent.Taken f -> taken(f);
      case PeerHistoryEvent.Averaged f -> averaged(f);
      default -> {}
    }
  }

  private void wired(PeerHistoryEvent.Wired f) {
    Account a = accounts.get(f.who());
    if (a != null && f.generation() > a.generation) {
      a.generation = f.generation();
      a.given.clear();
      a.taken.clear();
    }
  }

  private void taken(PeerHistoryEvent.Taken f) {
    Account a = accounts.get(f.who());
    PeerHistoryEvent.Sent s = sendings.sending(sendings.lastEnded());
    if (a == null || s == null) {
      return;
    }
    if (!invariant.cumulative()) {
      a.move(1, s, null);
      return;
    }
    PeerHistoryEvent.Sent before = a.taken.get(f.from().slot());
    if (before == null || s.tag().mass() > before.tag().mass()) {
      a.taken.put(f.from().slot(), s);
      a.move(1, s, before);
    }
  }

  private void averaged(PeerHistoryEvent.Averaged f) {
    Account a = accounts.get(f.who());
    if (a == null) {
      return;
    }
    findings.checkClose(
        f.x(), a.x, Guarantee.MASS_CONSERVED, f.at(), () -> f.who() + "'s numerators: ");
    double weight = a.weight;
    findings.check(
        Math.abs(f.mass() - weight) <= 1e-9 * (1 + weight),
        Guarantee.MASS_CONSERVED,
        f.at(),
        () -> f.who() + ": weight=" + f.mass() + " (expected " + weight + ")");
    findings.check(
        f.mass() > 0,
        Guarantee.WEIGHTS_POSITIVE,
        f.at(),
        () -> f.who() + ": weight=" + f.mass() + " (expected > 0)");
    a.x.copyFrom(f.x());
    a.weight = f.mass();
  }
}
