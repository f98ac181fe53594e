package org.estafette.lab.history.peer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.history.MessageId;
import org.estafette.history.Violation.Guarantee;
import org.estafette.history.WorkerIncarnation;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Checks RelaySum of pseudo-gradients: within a generation each is forwarded to each neighbour
 * once, and applied once by every worker that it reaches.
 */
final class RelayedGradientsCheck implements PeerHistoryCheck {
  private final VectorFindings findings;
  private final Sendings sendings;
  private final Contributions steps = new Contributions();
  private final Map<WorkerIncarnation, Worker> workers = new HashMap<>();

  private static final class Worker {
    PeerHistoryEvent.@Nullable Wired graph;
    @Nullable FlatVector x;

    /** Received contributions that are still to be forwarded, by neighbour. */
    final Map<Integer, List<Contributions.Name>> toPass = new HashMap<>();

    final Map<Integer, Set<Contributions.Name>> passed = new HashMap<>();
    final List<Contributions.Name> toApply = new ArrayList<>();
    final Set<Contributions.Name> applied = new HashSet<>();
  }

  RelayedGradientsCheck(VectorFindings findings, Sendings sendings) {
    this.findings = findings;
    this.sendings = sendings;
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
          w.toPass.clear();
          w.passed.clear();
          w.toApply.clear();
          w.applied.clear();
        }
        w.graph = f;
      }
      case PeerHistoryEvent.Trained f -> {
        steps.add(f.who(), f.delta());
        worker(f.who()).x = f.x();
      }
      case PeerHistoryEvent.Sent f when !f.tag().isAnswer() -> sent(f);
      case PeerHistoryEvent.Taken f -> taken(f, worker(f.who()));
      case PeerHistoryEvent.Averaged f -> averaged(f, worker(f.who()));
      default -> {}
    }
  }

  private void taken(PeerHistoryEvent.Taken f, Worker w) {
    MessageId ended = sendings.lastEnded();
    if (ended == null || w.graph == null) {
      return;
    }
    List<Contributions.Name> names = steps.in(ended);
    w.toApply.addAll(names);
    for (PeerId to : w.graph.around().to()) {
      if (!to.equals(f.from())) {
        w.toPass.computeIfAbsent(to.slot(), k -> new ArrayList<>()).addAll(names);
      }
    }
  }

  private void sent(PeerHistoryEvent.Sent f) {
    WorkerIncarnation who = f.who();
    if (!steps.known(who)) {
      return;
    }
    Worker w = worker(who);
    List<Contributions.Name> names = new ArrayList<>();
    names.add(steps.newest(who));
    List<Contributions.Name> received = w.toPass.remove(f.messageId().to());
    if (received != null) {
      names.addAll(received);
    }
    steps.put(f.messageId(), names);
    Set<Contributions.Name> before =
        w.passed.computeIfAbsent(f.messageId().to(), k -> new HashSet<>());
    boolean counted =
        findings.check(
            addAllAsNew(before, names) && f.tag().mass() == names.size(),
            Guarantee.COUNTED_ONCE,
            f.at(),
            () ->
                Texts.format(
                    "%s has a count of %s (expected %s, none of which was passed on before: %s)",
                    f.messageId(), f.tag().mass(), names.size(), names));
    if (counted) {
      steps.checkSum(f, findings);
    }
  }

  private void averaged(PeerHistoryEvent.Averaged f, Worker w) {
    if (w.graph == null || w.x == null) {
      return;
    }
    List<Contributions.Name> names = new ArrayList<>(w.toApply);
    names.add(steps.newest(f.who()));
    w.toApply.clear();
    boolean counted =
        findings.check(
            addAllAsNew(w.applied, names) && f.mass() == names.size(),
            Guarantee.COUNTED_ONCE,
            f.at(),
            () ->
                Texts.format(
                    "%s's step has a count of %s (expected %s, none of which was applied before:"
                        + " %s)",
                    f.who(), f.mass(), names.size(), names));
    if (!counted) {
      return;
    }
    FlatVector expected = PeerHistory.copy(w.x);
    expected.axpy(-1.0 / w.graph.around().workers(), steps.sum(names, f.x()));
    double scale = Math.max(PeerHistoryCheck.largest(w.x), steps.scale(names));
    findings.checkClose(
        f.x(),
        expected,
        scale,
        Guarantee.SUMS_OF_CONTRIBUTIONS,
        f.at(),
        () -> f.who() + "'s step: ");
  }

  private static boolean addAllAsNew(Set<Contributions.Name> seen, List<Contributions.Name> names) {
    int before = seen.size();
    seen.addAll(names);
    return seen.size() == before + names.size();
  }
}
