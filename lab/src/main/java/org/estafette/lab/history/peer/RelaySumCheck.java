package org.estafette.lab.history.peer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.history.MessageId;
import org.estafette.history.Violation.Guarantee;
import org.estafette.history.WorkerIncarnation;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Checks RelaySum of models. The messages that a sender has averaged determine which half steps its
 * own message contains, and hence the expected sum and count.
 */
final class RelaySumCheck implements PeerHistoryCheck {
  private final VectorFindings findings;
  private final Sendings sendings;
  private final Fill fill;
  private final double stableFrom;
  private final Contributions halfSteps = new Contributions();
  private final Map<WorkerIncarnation, Worker> workers = new HashMap<>();

  /**
   * The messages that a worker holds per part and neighbour, and the other inputs of its average.
   */
  private static final class Worker {
    PeerHistoryEvent.@Nullable Wired graph;
    final Map<Integer, Map<PeerId, Held>> held = new TreeMap<>();
    @Nullable FlatVector start;
    @Nullable FlatVector before;
  }

  private record Held(MessageId messageId, boolean fresh) {}

  /**
   * @param stableFrom time from which every average must include all workers
   */
  RelaySumCheck(VectorFindings findings, Sendings sendings, Fill fill, double stableFrom) {
    this.findings = findings;
    this.sendings = sendings;
    this.fill = fill;
    this.stableFrom = stableFrom;
  }

  private Worker worker(WorkerIncarnation who) {
    return workers.computeIfAbsent(who, k -> new Worker());
  }

  @Override
  public void accept(PeerHistoryEvent event) {
    switch (event) {
      case PeerHistoryEvent.Wired f -> {
        Worker w = worker(f.who());
        if (w.graph == null || f.generation() > w.graph.generation()) {
          w.held.clear();
        }
        w.graph = f;
      }
      case PeerHistoryEvent.Began f -> {
        worker(f.who()).start = f.x();
        halfSteps.add(f.who(), f.x());
      }
      case PeerHistoryEvent.Trained f -> {
        FlatVector half = PeerHistory.copy(f.x());
        half.axpy(-1, f.delta());
        halfSteps.add(f.who(), half);
        worker(f.who()).before = f.x();
      }
      case PeerHistoryEvent.Sent f when !f.tag().isAnswer() -> sent(f);
      case PeerHistoryEvent.Taken f -> {
        MessageId ended = sendings.lastEnded();
        if (ended != null) {
          worker(f.who())
              .held
              .computeIfAbsent(f.part(), k -> new TreeMap<>())
              .put(f.from(), new Held(ended, true));
        }
      }
      case PeerHistoryEvent.Averaged f -> averaged(f, worker(f.who()));
      default -> {}
    }
  }

  private void sent(PeerHistoryEvent.Sent f) {
    WorkerIncarnation who = f.who();
    if (!halfSteps.known(who)) {
      return;
    }
    List<Contributions.Name> names = new ArrayList<>();
    names.add(halfSteps.newest(who));
    worker(who)
        .held
        .getOrDefault(f.tag().part(), Map.of())
        .forEach((from, held) -> {
          if (from.slot() != f.messageId().to()) {
            names.addAll(halfSteps.in(held.messageId()));
          }
        });
    halfSteps.put(f.messageId(), names);
    if (counted(f, names)) {
      halfSteps.checkSum(f, findings);
    }
  }

  private boolean counted(PeerHistoryEvent.Sent f, List<Contributions.Name> names) {
    List<Integer> duplicates = Contributions.duplicates(names);
    String twice = duplicates.isEmpty() ? "" : ", in which slots " + duplicates + " occur twice";
    return findings.check(
        duplicates.isEmpty() && f.tag().mass() == names.size(),
        Guarantee.COUNTED_ONCE,
        f.at(),
        () ->
            Texts.format(
                "%s has a count of %s (expected %s: %s%s)",
                f.messageId(), f.tag().mass(), names.size(), names, twice));
  }

  private void averaged(PeerHistoryEvent.Averaged f, Worker w) {
    PeerHistoryEvent.Wired graph = w.graph;
    FlatVector before = w.before;
    if (graph == null || before == null) {
      return;
    }
    int parts = Math.max(1, graph.around().partners().size());
    FlatVector expected = f.x().precision().zeros(f.x().length());
    double mass = Double.POSITIVE_INFINITY;
    double scale = 0;
    for (int part = 0; part < parts; part++) {
      List<Contributions.Name> names = names(f.who(), w, part);
      mass = Math.min(mass, names.size());
      List<Integer> duplicates = Contributions.duplicates(names);
      findings.check(
          duplicates.isEmpty(),
          Guarantee.COUNTED_ONCE,
          f.at(),
          () -> f.who() + "'s average includes slots " + duplicates + " twice: " + names);
      findings.check(
          f.at() < stableFrom || names.size() == graph.around().workers(),
          Guarantee.ALL_COUNTED,
          f.at(),
          () ->
              Texts.format(
                  "%s's average includes %s (expected all %s)",
                  f.who(), names, graph.around().workers()));
      scale = Math.max(scale, Math.max(halfSteps.scale(names), PeerHistoryCheck.largest(before)));
      FlatVector x = average(names, f, w, before);
      for (long c = part; c < x.length(); c += parts) {
        expected.set(c, x.get(c));
      }
    }
    w.before = f.x();
    double expectedMass = mass;
    boolean counted =
        findings.check(
            f.mass() == expectedMass,
            Guarantee.COUNTED_ONCE,
            f.at(),
            () -> f.who() + "'s average includes " + f.mass() + " (expected " + expectedMass + ")");
    if (counted) {
      findings.checkClose(
          f.x(),
          expected,
          scale,
          Guarantee.SUMS_OF_CONTRIBUTIONS,
          f.at(),
          () -> f.who() + "'s average: ");
    }
  }

  /** The contributions in an average. Stale messages are dropped unless the fill is HOLD. */
  private List<Contributions.Name> names(WorkerIncarnation who, Worker w, int part) {
    Map<PeerId, Held> held = w.held.computeIfAbsent(part, k -> new TreeMap<>());
    if (fill != Fill.HOLD) {
      held.values().removeIf(h -> !h.fresh());
    }
    List<Contributions.Name> names = new ArrayList<>();
    names.add(halfSteps.newest(who));
    held.values().forEach(h -> names.addAll(halfSteps.in(h.messageId())));
    held.replaceAll((from, h) -> new Held(h.messageId(), false));
    return names;
  }

  private FlatVector average(
      List<Contributions.Name> names, PeerHistoryEvent.Averaged f, Worker w, FlatVector before) {
    FlatVector x = halfSteps.sum(names, f.x());
    int n = w.graph == null ? 1 : w.graph.around().workers();
    int missing = n - names.size();
    FlatVector start = w.start;
    switch (fill) {
      case HOLD, HALF -> x.axpy(missing, halfSteps.vector(halfSteps.newest(f.who())));
      case PREVIOUS -> x.axpy(missing, before);
      case START -> x.axpy(missing, start == null ? before : start);
      case COUNT -> {}
    }
    x.scale(1.0 / (fill == Fill.COUNT ? names.size() : n));
    return x;
  }
}
