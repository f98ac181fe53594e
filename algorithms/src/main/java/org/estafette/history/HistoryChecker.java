package org.estafette.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.history.Violation.Guarantee;
import org.estafette.notice.Texts;

/** Checks a history against the guarantees, in a single pass. */
public final class HistoryChecker {
  private final boolean oneByOne;
  private final List<Violation> violations = new ArrayList<>();
  private final Map<PushId, Long> digests = new HashMap<>();
  private final Map<PushId, Copies> copies = new LinkedHashMap<>();
  private final List<HistoryEvent.Applied> lineage = new ArrayList<>();
  private final Set<PushId> applied = new HashSet<>();
  private final List<HistoryEvent.Withdrawn> withdrawn = new ArrayList<>();
  private boolean serving;
  private long generation;
  private long version;

  /** Counts the copies of one push by state. */
  private static final class Copies {
    int sent;
    int received;
    int ended;
  }

  private HistoryChecker(List<HistoryEvent> facts, boolean oneByOne) {
    this.oneByOne = oneByOne;
    facts.forEach(this::accept);
  }

  /**
   * Checks a history.
   *
   * @param oneByOne whether each push produces a new version; false for synchronous rounds
   * @param inFlight pushes still in flight at the end, listed once per copy
   */
  public static List<Violation> check(History history, boolean oneByOne, List<PushId> inFlight) {
    return check(history.events(), oneByOne, inFlight);
  }

  /** Checks what happened, in order; see {@link #check(History, boolean, List)}. */
  public static List<Violation> check(
      List<HistoryEvent> facts, boolean oneByOne, List<PushId> inFlight) {
    HistoryChecker checker = new HistoryChecker(facts, oneByOne);
    checker.checkAccounting(inFlight);
    checker.checkSteps();
    return List.copyOf(checker.violations);
  }

  /** The applied pushes that no server restart has rolled back. */
  public static List<HistoryEvent.Applied> lineage(History history) {
    return List.copyOf(new HistoryChecker(history.events(), false).lineage);
  }

  /**
   * The samples of a run by epochs that are in its model, in whole steps.
   *
   * @param trained different steps, rounded down; 0 for other runs
   * @param open earlier steps than the last trained one that are missing, as they may be until the
   *     run ends; rounded up, so that a single sample shows
   */
  public record StepCount(long trained, long open) {}

  /** Counts the steps that no server restart has rolled back. */
  public static StepCount steps(List<HistoryEvent> facts) {
    return new HistoryChecker(facts, false).checkSteps();
  }

  private StepCount checkSteps() {
    // A resumed run keeps its batch size, but a history need not record it.
    int batch = lineage.stream().mapToInt(f -> f.steps().batchSize()).max().orElse(1);
    List<HistoryEvent.Applied> pushes =
        lineage.stream()
            .filter(f ->
                f.steps().count() > 0 && withdrawn.stream().noneMatch(w -> w.includes(f.name())))
            .sorted(
                Comparator.comparingLong(f -> StepNumbers.firstSample(f.steps().first(), batch)))
            .toList();
    long end = 0;
    long open = 0;
    for (HistoryEvent.Applied f : pushes) {
      HistoryEvent.Steps steps = f.steps();
      long first = StepNumbers.firstSample(steps.first(), batch);
      if (first < end) {
        violation(
            Guarantee.EACH_STEP_ONCE,
            f.at(),
            f.name()
                + " and another push have both trained on "
                + (first % batch == 0 ? "" : "sample " + first % batch + " of ")
                + "step "
                + first / batch);
      }
      open += Math.max(0, first - end);
      end =
          Math.max(end, first + (long) steps.count() * steps.samples() * batch / steps.batchSize());
    }
    return new StepCount((end - open) / batch, Math.ceilDiv(open, batch));
  }

  private void accept(HistoryEvent event) {
    switch (event) {
      case HistoryEvent.Sent f -> {
        copies(f.name()).sent++;
        Long before = digests.putIfAbsent(f.name(), f.digest());
        if (before != null && before != f.digest()) {
          violation(
              Guarantee.UNALTERED, f.at(), f.name() + " was sent again with a different vector");
        }
      }
      case HistoryEvent.Duplicated f -> copies(f.name()).sent++;
      case HistoryEvent.Lost f -> copies(f.name()).ended++;
      case HistoryEvent.Received f -> {
        copies(f.name()).received++;
        Long sent = digests.get(f.name());
        if (sent == null) {
          violation(
              Guarantee.APPLIED_ONLY_WHAT_CAME, f.at(), f.name() + " arrived but was never sent");
        } else if (sent != f.digest()) {
          violation(
              Guarantee.UNALTERED,
              f.at(),
              f.name() + " arrived with a different vector than was sent");
        }
      }
      case HistoryEvent.Applied f -> applied(f);
      case HistoryEvent.Refused f -> {
        if (digests.containsKey(f.name())) { // Otherwise it was a pull.
          copies(f.name()).ended++;
        }
      }
      case HistoryEvent.Withdrawn f -> withdrawn.add(f);
      case HistoryEvent.Serving f -> serving(f);
      case HistoryEvent.ServerGone f -> serving = false;
      case PeerEvent _ -> {}
    }
  }

  private void applied(HistoryEvent.Applied f) {
    Copies c = copies(f.name());
    c.ended++;
    if (c.received == 0) {
      violation(
          Guarantee.APPLIED_ONLY_WHAT_CAME, f.at(), f.name() + " was applied but never arrived");
    }
    if (!applied.add(f.name())) {
      violation(Guarantee.APPLIED_AT_MOST_ONCE, f.at(), f.name() + " was applied again");
    }
    if (!serving || f.generation() != generation) {
      violation(
          Guarantee.ONE_EPOCH_ACCEPTS,
          f.at(),
          Texts.format(
              "%s of epoch %s was applied (expected %s)",
              f.name(),
              f.generation(),
              serving ? "epoch " + generation : "none: no server is running"));
    }
    boolean same = !oneByOne && !lineage.isEmpty() && lineage.getLast().turn() == f.turn();
    long expected = same ? version : version + 1;
    if (f.version() != expected) {
      violation(
          Guarantee.VERSIONS_INCREASE,
          f.at(),
          f.name() + " produced version " + f.version() + " (expected " + expected + ")");
    }
    version = f.version();
    lineage.add(f);
  }

  private void serving(HistoryEvent.Serving f) {
    if (serving || f.generation() <= generation) {
      violation(
          Guarantee.ONE_EPOCH_ACCEPTS,
          f.at(),
          "a server of epoch "
              + f.generation()
              + " accepts pushes (expected epoch > "
              + generation
              + (serving ? ", and the previous server to have stopped)" : ")"));
    }
    if (f.version() > version) {
      violation(
          Guarantee.VERSIONS_INCREASE,
          f.at(),
          "a server resumes from version " + f.version() + " (expected at most " + version + ")");
    }
    serving = true;
    generation = f.generation();
    version = f.version();
    // Roll back everything after the saved state.
    while (!lineage.isEmpty() && lineage.getLast().version() > version) {
      applied.remove(lineage.removeLast().name());
    }
  }

  private void checkAccounting(List<PushId> inFlight) {
    Map<PushId, Integer> left = new HashMap<>();
    inFlight.forEach(name -> left.merge(name, 1, Integer::sum));
    copies.forEach((name, c) -> {
      int open = c.sent - c.ended;
      int known = left.getOrDefault(name, 0);
      if (open != known) {
        violation(
            Guarantee.ACCOUNTED_FOR,
            Double.NaN,
            Texts.format(
                "%s: sent %s, applied, refused or lost %s, in flight %s (expected the first to be"
                    + " the sum of the others)",
                name, c.sent, c.ended, known));
      }
    });
  }

  private Copies copies(PushId name) {
    return copies.computeIfAbsent(name, n -> new Copies());
  }

  private void violation(Guarantee guarantee, double at, String detail) {
    violations.add(new Violation(guarantee, at, detail));
  }
}
