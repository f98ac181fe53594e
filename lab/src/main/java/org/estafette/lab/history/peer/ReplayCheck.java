package org.estafette.lab.history.peer;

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
 * Replays every worker: a fresh instance of its method is given the same graphs, local steps and
 * messages in the same order, and must produce the same messages and averages, bit for bit.
 */
final class ReplayCheck implements PeerHistoryCheck {
  private final Findings findings;
  private final DeliveryCheck deliveries;
  private final Function<WorkerIncarnation, PeerMethod> methods;
  private final Map<WorkerIncarnation, Replica> replicas = new HashMap<>();
  private final Set<WorkerIncarnation> unreplayable = new HashSet<>();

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
      Findings findings,
      DeliveryCheck deliveries,
      Function<WorkerIncarnation, PeerMethod> methods) {
    this.findings = findings;
    this.deliveries = deliveries;
    this.methods = methods;
  }

  private Replica of(WorkerIncarnation who) {
    return replicas.computeIfAbsent(who, k -> new Replica(methods.apply(k)));
  }

  @Override
  public void accept(PeerHistoryEvent event) {
    if (event instanceof PeerHistoryEvent.OfWorker f && unreplayable.contains(f.who())
        || event instanceof PeerHistoryEvent.Sent s && unreplayable.contains(s.who())) {
      return;
    }
    switch (event) {
      case PeerHistoryEvent.Wired f -> of(f.who()).method.rewire(f.around(), f.generation());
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
      case PeerHistoryEvent.Taken f -> {
        MessageId ended = deliveries.lastEnded();
        if (ended != null && deliveries.known(ended)) {
          FlatVector values = PeerHistory.copy(deliveries.sending(ended).vector());
          if (VectorDigest.of(values) != f.digest()) {
            unreplayable.add(f.who()); // Reported as a violation of UNALTERED.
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
          findings.report(
              Guarantee.PARAMETERS_ARE_THE_REPLAY,
              at,
              what + ": " + PeerHistoryCheck.difference(i, seen, expected));
          return;
        }
      }
    }
    findings.check(true, Guarantee.PARAMETERS_ARE_THE_REPLAY, at, () -> what);
  }

  private void equal(double seen, double expected, double at, String what) {
    findings.check(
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
