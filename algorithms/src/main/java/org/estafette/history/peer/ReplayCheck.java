package org.estafette.history.peer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.history.VectorDigest;
import org.estafette.history.Violation.Guarantee;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Takes every worker's way once more: another instance of its method is told the same graphs, local
 * steps and messages in the same order, and must send and average the same, bit for bit.
 */
final class ReplayCheck implements PeerHistoryCheck {
  private final Findings findings;
  private final DeliveryCheck letters;
  private final Function<WorkerIncarnation, PeerMethod> methods;
  private final Map<WorkerIncarnation, Replica> replicas = new HashMap<>();
  private final Set<WorkerIncarnation> unregistered = new HashSet<>();
  private @Nullable MessageId ended;

  /** The replica on which a worker's history is replayed. */
  private static final class Replica {
    final PeerMethod method;
    @Nullable FlatVector x;
    @Nullable FlatVector composed;
    double mass;
    long sequence;
    int part;

    Replica(PeerMethod method) {
      this.method = method;
    }
  }

  ReplayCheck(
      Findings findings, DeliveryCheck letters, Function<WorkerIncarnation, PeerMethod> methods) {
    this.findings = findings;
    this.letters = letters;
    this.methods = methods;
  }

  private Replica of(WorkerIncarnation who) {
    return replicas.computeIfAbsent(who, k -> new Replica(methods.apply(k)));
  }

  @Override
  public void accept(PeerHistoryEvent fact) {
    if (fact instanceof PeerHistoryEvent.OfWorker f && unregistered.contains(f.who())
        || fact instanceof PeerHistoryEvent.Sent s && unregistered.contains(s.who())) {
      return;
    }
    switch (fact) {
      case PeerHistoryEvent.Wired f -> of(f.who()).method.rewire(f.around(), f.epoch());
      case PeerHistoryEvent.Began f -> {
        FlatVector x = PeerHistory.copy(f.x());
        of(f.who()).x = x;
        of(f.who()).method.begin(x);
      }
      case PeerHistoryEvent.Trained f -> {
        Replica d = of(f.who());
        equal(f.x(), d.x, f.at(), f.who() + "'s parameters before its local steps");
        d.method.trained(PeerHistory.copy(f.x()), PeerHistory.copy(f.delta()), f.rate());
      }
      case PeerHistoryEvent.Sent f when !f.tag().isAnswer() -> sent(f);
      case PeerHistoryEvent.Ended f -> ended = f.messageId();
      case PeerHistoryEvent.Taken f -> {
        if (ended != null && letters.known(ended)) {
          FlatVector values = PeerHistory.copy(letters.sending(ended).vector());
          if (VectorDigest.of(values) != f.digest()) {
            unregistered.add(f.who()); // Another promise's matter; its way cannot be taken again.
          }
          of(f.who()).method.receive(f.from(), f.part(), f.mass(), Lease.unpooled(values));
        }
      }
      case PeerHistoryEvent.Averaged f -> averaged(f);
      default -> {}
    }
  }

  private void sent(PeerHistoryEvent.Sent f) {
    Replica d = of(f.who());
    FlatVector vector = d.composed;
    boolean again =
        d.method.alike()
            && vector != null
            && d.sequence == f.header().sequence()
            && d.part == f.tag().part();
    if (!again || vector == null) {
      vector = f.vector().precision().zeros(f.vector().length());
      d.mass = d.method.compose(PeerId.worker(f.messageId().to()), f.tag().part(), vector);
      d.composed = vector;
      d.sequence = f.header().sequence();
      d.part = f.tag().part();
    }
    equal(f.vector(), vector, f.at(), f.messageId().toString());
    equal(f.tag().mass(), d.mass, f.at(), f.messageId() + ": mass");
  }

  private void averaged(PeerHistoryEvent.Averaged f) {
    Replica d = of(f.who());
    FlatVector x = d.x;
    if (x == null) {
      return;
    }
    boolean more = d.method.average(x);
    equal(f.x(), x, f.at(), f.who() + "'s average");
    equal(f.mass(), d.method.mass(), f.at(), f.who() + "'s average: mass");
    equal(f.more() ? 1 : 0, more ? 1 : 0, f.at(), f.who() + "'s further exchanges");
  }

  private void equal(FlatVector seen, @Nullable FlatVector expected, double at, String what) {
    if (expected != null) {
      for (long i = 0; i < seen.length(); i++) {
        if (Double.doubleToLongBits(seen.get(i)) != Double.doubleToLongBits(expected.get(i))) {
          findings.broken(
              Guarantee.PARAMETERS_ARE_THE_REPLAY,
              at,
              what + ": " + PeerHistoryCheck.difference(i, seen, expected));
          return;
        }
      }
    }
    findings.hold(true, Guarantee.PARAMETERS_ARE_THE_REPLAY, at, () -> what);
  }

  private void equal(double seen, double expected, double at, String what) {
    findings.hold(
        Double.doubleToLongBits(seen) == Double.doubleToLongBits(expected),
        Guarantee.PARAMETERS_ARE_THE_REPLAY,
        at,
        () -> what + "=" + seen + " (expected " + expected + ")");
  }

  @Override
  public void end() {
    replicas.values().forEach(d -> d.method.close());
  }
}
