package org.estafette.training.monitor;

import java.util.ArrayList;
import java.util.List;
import org.estafette.training.record.Metric;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.WorkerLink;
import org.jspecify.annotations.Nullable;

/** Adds up one worker's work, its pushes' outcomes and its restarts. */
final class WorkerStatistics {
  // For a worker that keeps crashing, the newest restarts are enough.
  private static final int MAX_RESTARTS = 100;

  /** Rounds count less towards the speed once the worker has trained for so long after them. */
  private static final double SPEED_SECONDS = 30;

  private final String worker;
  private final PushCounts counts = new PushCounts();
  private final List<WorkerStatus.Restart> restarts = new ArrayList<>();
  private String key = "";
  private String node = "";
  private boolean live;
  private int incarnation = 1;
  private String quarantine = "";
  private String outlier = "";
  private long rounds;
  private long localSteps;
  private double batches;
  private long tokens;
  private double weightedSteps;
  private double longestRound;
  private double joinedAt = Double.NaN;
  private double idleAt;
  private double recentBatches;
  private double recentSeconds;
  private @Nullable Double loss;
  private @Nullable Double lastPushAt;
  private @Nullable WorkerMachine machine;
  private @Nullable WorkerLink link;

  WorkerStatistics(String worker) {
    this.worker = worker;
  }

  void registered(String newKey, String newNode, int newIncarnation) {
    key = newKey;
    node = newNode;
    incarnation = newIncarnation;
  }

  void link(WorkerLink newest) {
    link = newest;
  }

  /** It has no round at that time. */
  void idle(double at) {
    idleAt = at;
  }

  void add(Metric.PushRecord push) {
    lastPushAt = push.seconds();
    if (push.outcome() == Metric.PushStatus.REFUSED) {
      counts.refused(push.refusal(), push.count());
      return;
    }
    rounds += push.count();
    localSteps += push.steps();
    batches += push.batches();
    tokens += push.tokens();
    weightedSteps += push.weight() * push.steps();
    loss = Double.isNaN(push.loss()) ? null : (Double) push.loss();
    longestRound = Math.max(push.roundSeconds() / (double) push.count(), longestRound / 2);
    // The last part of an epoch may be empty, and then takes no time.
    if (push.roundSeconds() > 0 && (push.batchShare() == null || push.tokens() > 0)) {
      // A short round alone says little, since it may have had a core to itself.
      double kept = Math.exp(-push.roundSeconds() / SPEED_SECONDS);
      recentBatches = kept * recentBatches + push.batches();
      recentSeconds = kept * recentSeconds + push.roundSeconds();
    }
    boolean merged = push.outcome() == Metric.PushStatus.MERGED;
    counts.applied(push.count(), push.stalenessSum(), push.staleness(), merged);
    completeRestart(push.seconds());
  }

  /** The first push after a restart has been applied, so the time lost to the restart is known. */
  private void completeRestart(double at) {
    if (!restarts.isEmpty() && restarts.getLast().secondsLost() == null) {
      WorkerStatus.Restart r = restarts.removeLast();
      restarts.add(
          new WorkerStatus.Restart(
              r.seconds(), r.incarnation(), r.cause(), r.stepsLost(), at - r.seconds()));
    }
  }

  void add(Metric.WorkerEvent event) {
    machine = event.machine() == null ? machine : event.machine();
    switch (event.kind()) {
      case JOINED, RESTARTED -> {
        live = true;
        joinedAt = event.seconds();
        incarnation = event.incarnation() == null ? incarnation : event.incarnation();
      }
      case LEFT, LOST -> {
        live = false;
        int ended = event.incarnation() == null ? incarnation : event.incarnation();
        long steps = event.stepsLost() == null ? 0 : event.stepsLost();
        if (restarts.size() == MAX_RESTARTS) {
          restarts.removeFirst();
        }
        restarts.add(
            new WorkerStatus.Restart(
                event.seconds(), ended, DepartureReason.cause(event.reason()), steps, null));
      }
      case QUARANTINED -> quarantine = event.reason();
      case RELEASED -> quarantine = "";
      case OUTLIER -> outlier = event.reason();
      case ORDINARY -> outlier = "";
      case NOTE -> {}
    }
  }

  /** A worker from before the resume is no longer live. */
  void resetAfterResume() {
    live = false;
    longestRound = 0;
    recentBatches = 0;
    recentSeconds = 0;
  }

  void unmark() {
    outlier = "";
  }

  boolean live() {
    return live;
  }

  /** Why the worker is in quarantine; empty if it is not. */
  String quarantine() {
    return live ? quarantine : "";
  }

  /** How its pushes deviate from the others'; empty if they do not. */
  String outlier() {
    return live ? outlier : "";
  }

  String node() {
    return node;
  }

  /** Its host's name if it has told it, else its node. */
  String place() {
    return machine == null || machine.hardware() == null ? node : machine.host();
  }

  /** Σ weight·steps of its applied pushes. */
  double weightedSteps() {
    return weightedSteps;
  }

  /**
   * Seconds since it last pushed or was idle, if that is much longer than its rounds take; else
   * null.
   */
  @Nullable Double overdue(double now) {
    if (!live || longestRound <= 0) {
      return null;
    }
    double since = Math.max(lastPushAt == null ? joinedAt : lastPushAt, joinedAt);
    double silent = now - Math.max(since, idleAt);
    return silent > 3 * longestRound + 10 ? (Double) silent : null;
  }

  WorkerStatus status(double totalWeightedSteps, RunMonitor.Snapshot.@Nullable Rewarded rewarded) {
    Pushes pushes = counts.pushes();
    return new WorkerStatus(
        worker,
        key,
        node,
        live,
        incarnation,
        new WorkerStatus.Work(
            recentSeconds > 0 ? (Double) (recentBatches / recentSeconds) : null,
            rounds,
            localSteps,
            tokens,
            rewarded == null ? null : (Long) rewarded.answers(batches),
            batches < (double) localSteps ? (Double) batches : null),
        new WorkerStatus.Outcomes(
            pushes.accepted(),
            pushes.merged(),
            pushes.refused(),
            counts.staleness(),
            totalWeightedSteps > 0 ? weightedSteps / totalWeightedSteps : 0),
        loss,
        lastPushAt,
        List.copyOf(restarts),
        new WorkerStatus.Standing(!quarantine().isEmpty(), outlier().isEmpty() ? null : outlier()),
        machine,
        link);
  }
}
