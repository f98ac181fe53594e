package org.estafette.lab.history.peer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.estafette.algorithm.PeerId;
import org.estafette.history.Violation.Guarantee;
import org.estafette.history.WorkerIncarnation;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Checks synchronous rounds with doubly stochastic weights: an exchange in which no message was
 * missed preserves the mean of all models. With corrections this holds only if nothing was missed
 * since the start of the generation.
 */
final class MixingCheck implements PeerHistoryCheck {
  private final VectorFindings findings;
  private final Sendings sendings;
  private final Invariant.Mixing invariant;
  private final Map<WorkerIncarnation, Worker> workers = new HashMap<>();
  private final Map<Position, Exchange> exchanges = new HashMap<>();

  /** The last round up to which nothing was missed, per generation. */
  private final Map<Long, Long> complete = new HashMap<>();

  private record Position(long generation, long round, int exchange) {
    static Position of(PeerHistoryEvent.Sent s) {
      return new Position(s.header().generation(), s.header().version(), s.tag().exchange());
    }

    Supplier<String> sumOf(String what) {
      return () -> "round " + round + " of epoch " + generation + ", sum of all " + what + ": ";
    }
  }

  private static final class Worker {
    PeerHistoryEvent.@Nullable Wired graph;
    @Nullable Position position;
    @Nullable FlatVector in;
    @Nullable FlatVector step;
    @Nullable FlatVector message;
    @Nullable FlatVector tracker;
    final Set<Integer> received = new HashSet<>();
  }

  private static final class Exchange {
    final Set<WorkerIncarnation> who = new HashSet<>();
    final FlatVector in;
    final FlatVector out;
    final FlatVector messages;
    final FlatVector trackers;
    final FlatVector steps;
    boolean complete = true;

    Exchange(FlatVector template) {
      in = template.precision().zeros(template.length());
      out = template.precision().zeros(template.length());
      messages = template.precision().zeros(template.length());
      trackers = template.precision().zeros(template.length());
      steps = template.precision().zeros(template.length());
    }
  }

  MixingCheck(VectorFindings findings, Sendings sendings, Invariant.Mixing invariant) {
    this.findings = findings;
    this.sendings = sendings;
    this.invariant = invariant;
  }

  private Worker worker(WorkerIncarnation who) {
    return workers.computeIfAbsent(who, k -> new Worker());
  }

  @Override
  public void accept(PeerHistoryEvent event) {
    switch (event) {
      case PeerHistoryEvent.Wired f -> worker(f.who()).graph = f;
      case PeerHistoryEvent.Trained f -> {
        Worker w = worker(f.who());
        FlatVector in = PeerHistory.copy(f.x());
        in.axpy(-1, f.delta());
        w.in = in;
        w.step = f.delta();
      }
      case PeerHistoryEvent.Sent f when !f.tag().isAnswer() -> {
        Worker w = worker(f.who());
        w.position = Position.of(f);
        if (f.tag().part() == 1) {
          w.tracker = f.vector();
        } else {
          w.message = f.vector();
        }
      }
      case PeerHistoryEvent.Taken f -> {
        Worker w = worker(f.who());
        PeerHistoryEvent.Sent s = sendings.sending(sendings.lastEnded());
        if (s != null && Position.of(s).equals(w.position)) {
          w.received.add(key(f.from(), f.part()));
        }
      }
      case PeerHistoryEvent.Averaged f -> averaged(f, worker(f.who()));
      default -> {}
    }
  }

  private static int key(PeerId from, int part) {
    return 2 * from.slot() + part;
  }

  private void averaged(PeerHistoryEvent.Averaged f, Worker w) {
    Position position = w.position;
    FlatVector in = w.in;
    if (w.graph != null
        && position != null
        && in != null
        && position.generation() == w.graph.generation()) {
      Exchange e = exchanges.computeIfAbsent(position, k -> new Exchange(f.x()));
      if (e.who.add(f.who())) {
        e.in.axpy(1, in);
        e.out.axpy(1, f.x());
        if (invariant.corrected() && w.message != null) {
          e.messages.axpy(1, w.message);
        }
        if (invariant.tracked() && w.tracker != null && w.step != null) {
          e.trackers.axpy(1, w.tracker);
          e.steps.axpy(-1, w.step);
        }
      }
      for (PeerId from : w.graph.around().from()) {
        for (int part = 0; part < (invariant.tracked() ? 2 : 1); part++) {
          e.complete &= w.received.contains(key(from, part));
        }
      }
      if (e.who.size() == w.graph.around().workers()) {
        closed(position, e, f.at());
      }
    }
    w.received.clear();
    w.position = null;
    w.in = PeerHistory.copy(f.x());
  }

  private void closed(Position position, Exchange e, double at) {
    exchanges.remove(position);
    boolean completeSoFar =
        complete.getOrDefault(position.generation(), 0L) == position.round() - 1;
    if (!e.complete || invariant.corrected() && !completeSoFar) {
      return;
    }
    boolean cancelled =
        !invariant.corrected()
            || e.who.size() == 1
            || cancel("models with corrections", e.messages, e.in, position, at)
                && (!invariant.tracked() || cancel("trackers", e.trackers, e.steps, position, at));
    if (!cancelled) {
      return; // Then the mean moves too.
    }
    findings.checkClose(e.out, e.in, Guarantee.MEAN_CONSERVED, at, position.sumOf("models"));
    if (completeSoFar && position.exchange() == 0) {
      complete.put(position.generation(), position.round());
    }
  }

  private boolean cancel(
      String what, FlatVector sum, FlatVector expected, Position position, double at) {
    return findings.checkClose(
        sum, expected, Guarantee.CORRECTIONS_CANCEL, at, position.sumOf(what));
  }
}
