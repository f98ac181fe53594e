package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.train.TrainOrder;

/**
 * The answers to applied pushes, held until the {@link CommonRound} is over or the {@link
 * GraceWindow} closes, so that their workers all continue from the same parameters.
 */
final class HeldAnswers {
  static final String TIMER = "grace";

  /** Seconds that keep rounding errors from breaking a tie. */
  static final double TIE = 1e-9;

  record Answer(KnownWorker worker, long sequence, Outcome outcome) {}

  private final GraceWindow grace;
  private final KnownWorkers workers;
  private final FreeRunning pacing;
  private final List<Answer> held = new ArrayList<>();
  private double windowEnds = Double.NaN;

  /** Seconds of the longest round among the pushes that are held. */
  private double longestRound;

  HeldAnswers(GraceWindow grace, KnownWorkers workers, FreeRunning pacing) {
    this.grace = grace;
    this.workers = workers;
    this.pacing = pacing;
  }

  void add(KnownWorker worker, long sequence, Outcome outcome) {
    held.add(new Answer(worker, sequence, outcome));
  }

  void roundTook(double seconds) {
    longestRound = Math.max(longestRound, seconds);
  }

  boolean has(KnownWorker worker) {
    return held.stream().anyMatch(answer -> answer.worker() == worker);
  }

  void forget(KnownWorker worker) {
    held.removeIf(answer -> answer.worker() == worker);
  }

  boolean isEmpty() {
    return held.isEmpty();
  }

  /** Holds the answers of the common round's workers until its end, and returns the others. */
  List<Answer> keepUntilEnd(CommonRound round, double at, Effects effects) {
    List<Answer> others = held.stream().filter(a -> !round.holds(a.worker(), at)).toList();
    held.removeAll(others);
    if (!held.isEmpty() && Double.isNaN(windowEnds)) {
      windowEnds = round.end();
      effects.setTimer(TIMER, windowEnds - at);
    }
    return others;
  }

  /** Opens the grace window or keeps it open; returns true if the answers are due instead. */
  boolean updateWindow(long version, double at, Effects effects) {
    if (held.isEmpty()) {
      return false;
    }
    if (!grace.open()) {
      return true;
    }
    if (grace.quorum() > 0) {
      if (!workers.any(KnownWorker::training)) {
        effects.cancelTimer(TIMER);
        return true;
      }
      if (held.size() < grace.quorum() || grace.waitsForAll(version - held.size(), version)) {
        return false;
      }
    }
    if (Double.isNaN(windowEnds)) {
      double window = grace.slack() > 0 ? slack(at) : grace.seconds(longestRound);
      if (window == 0) {
        return true;
      }
      windowEnds = at + window;
      effects.setTimer(TIMER, window);
    }
    if (grace.predictive() && !anyExpected(at)) {
      effects.cancelTimer(TIMER);
      return true;
    }
    return false;
  }

  /** The longest window that the overlapped rounds of all held workers can hide. */
  private double slack(double at) {
    double window = Double.POSITIVE_INFINITY;
    for (Answer answer : held) {
      TrainOrder overlapped = answer.worker().overlapped();
      Timings timings = answer.worker().timings;
      if (overlapped == null || !timings.speedKnown()) {
        return 0;
      }
      double used = at - timings.pushedAt() + timings.link.times.usualSeconds();
      window =
          Math.min(window, grace.slackSeconds(overlapped.steps(), timings.secondsPerStep(), used));
    }
    return window;
  }

  private boolean anyExpected(double at) {
    for (KnownWorker w : workers.all()) {
      if (w.training()
          && w.timings.expectedArrival(w.round()) <= windowEnds + TIE
          && pacing.isWorthWaitingFor(w, held, at)) {
        return true;
      }
    }
    return false;
  }

  /** Closes the window, and returns the answers to send. */
  List<Answer> release() {
    List<Answer> due = List.copyOf(held);
    discard();
    longestRound = 0;
    return due;
  }

  void discard() {
    held.clear();
    windowEnds = Double.NaN;
  }

  /** The end of the window; NaN if none is open. */
  double windowEnds() {
    return windowEnds;
  }

  double longestRound() {
    return longestRound;
  }

  List<ServerState.HeldAnswer> state() {
    return held.stream()
        .map(a -> new ServerState.HeldAnswer(a.worker().id().slot(), a.sequence(), a.outcome()))
        .toList();
  }

  void restore(ServerState saved) {
    held.clear();
    windowEnds = saved.windowEnds();
    for (ServerState.HeldAnswer answer : saved.held()) {
      KnownWorker worker = workers.find(PeerId.worker(answer.slot()));
      if (worker != null && worker.live()) {
        add(worker, answer.answers(), answer.outcome());
      }
    }
  }

  void restore(ScheduleState saved) {
    longestRound = saved.longestRound();
  }
}
