package org.estafette.algorithm.server;

import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.Pace;
import org.estafette.algorithm.scheduler.Roster;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * The round that workers share at present, with its deadline and its members, whose work should end
 * by then. An asynchronous server answers the members together, so that they go on from one model.
 * It gives up on late members, so a failure costs the others only a part of a round.
 */
final class CommonRound {
  private final Roster roster;
  private final SlowWorkers slowWorkers;

  /** The share of a round for which a late push is awaited. */
  private final double patience;

  private final Set<KnownWorker> members = new HashSet<>();
  private double deadline = Double.NaN;
  private long turn;
  private long begun;

  /** Whether any worker has been given the current turn, which selects the fragment to send. */
  private boolean taken;

  CommonRound(Roster roster, SlowWorkers slowWorkers, double patience) {
    this.roster = roster;
    this.slowWorkers = slowWorkers;
    this.patience = patience;
  }

  /** Plans anew, and begins a common round if the plan has one. */
  void begin(double now) {
    begun++;
    slowWorkers.replan(now);
    members.clear();
    turn += taken ? 1 : 0;
    taken = false;
    RoundPlan plan = roster.plan();
    deadline = plan.common() ? now + plan.seconds() : Double.NaN;
  }

  /** The number of calls of {@link #begin}, including those that set no deadline. */
  long begun() {
    return begun;
  }

  /** Whether a round has begun, even if it {@linkplain #isOver is over}. */
  boolean exists() {
    return !Double.isNaN(deadline);
  }

  /** The seconds until the deadline; NaN if no round has begun. */
  double left(double now) {
    return deadline - now;
  }

  /** Whether the plan has the worker take common rounds. */
  boolean includes(KnownWorker worker) {
    return roster.plan().includes(roster.pace(worker));
  }

  long takeTurn() {
    taken = true;
    return turn;
  }

  /** Whether the push of an overlapped round that is assigned now would arrive in this round. */
  boolean isInTime(KnownWorker worker, TrainOrder order, double now) {
    Pace pace = roster.pace(worker);
    double steps = pace.seconds(new Work(order.steps(), order.share()));
    return roster.plan().includes(pace) && now + Math.max(steps, pace.hidden()) <= end();
  }

  void assigned(KnownWorker worker, boolean member) {
    if (member) {
      members.add(worker);
    } else {
      members.remove(worker);
    }
  }

  boolean isMember(KnownWorker worker) {
    return members.contains(worker);
  }

  /** The time after which the server no longer waits for late members. */
  double end() {
    return deadline + patience * roster.plan().seconds();
  }

  /** Whether no further push is awaited. */
  boolean isOver(double now) {
    return !(now < end()) || members.stream().noneMatch(KnownWorker::training);
  }

  /**
   * Whether the answer to a worker's push waits until the round is over. A worker that has missed
   * the previous round is answered at once if any work fits into the rest of this one.
   */
  boolean holds(KnownWorker worker, double now) {
    return isMember(worker)
        || (includes(worker) && roster.sharedWork(roster.pace(worker), left(now)) == null);
  }

  @Nullable Double deadline() {
    return exists() ? deadline : null;
  }

  ScheduleState.Turn turnToSave() {
    return new ScheduleState.Turn(turn, taken);
  }

  void restore(ScheduleState saved, KnownWorkers workers) {
    deadline = Objects.requireNonNullElse(saved.deadline(), Double.NaN);
    if (saved.turn() != null) {
      turn = saved.turn().number();
      taken = saved.turn().taken();
    }
    members.clear();
    saved.workers().stream()
        .filter(ScheduleState.Worker::inCommonRound)
        .forEach(w -> members.add(Objects.requireNonNull(workers.find(PeerId.worker(w.slot())))));
  }
}
