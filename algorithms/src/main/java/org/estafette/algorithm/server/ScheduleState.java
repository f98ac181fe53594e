package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.StepTimes;
import org.estafette.algorithm.scheduler.Weighting;
import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * The scheduling state that a simulation saves beyond the {@link ServerState}, so that it goes on
 * bit for bit. A real server that takes over voids all rounds and measures anew instead. A
 * simulation with overlapped rounds is never resumed.
 *
 * @param reviewedAt when the slow workers were last reviewed
 * @param longestRound seconds of the longest round among the pushes that are held
 * @param watchesLateRounds whether the timer for late rounds is set
 * @param weights null unless they are by agreement
 * @param deadline the common round's; null if there is none
 */
public record ScheduleState(
    double reviewedAt,
    double longestRound,
    boolean watchesLateRounds,
    Steps steps,
    List<Worker> workers,
    Weighting.@Nullable State weights,
    @Nullable RoundPlan plan,
    @Nullable Double deadline,
    @Nullable Turn turn) {
  /** The common round's turn among the fragments, and whether any worker has been given it. */
  public record Turn(long number, boolean taken) {}

  /** The server's scheduling state; null if its policies keep none. */
  public static @Nullable ScheduleState of(Server server) {
    return ForwardingServer.innermost(server) instanceof ParameterServer s
        ? s.pacing.schedule()
        : null;
  }

  /** Call this right after the server has restored the {@link ServerState} of the same moment. */
  public void restore(Server server) {
    if (ForwardingServer.innermost(server) instanceof ParameterServer s) {
      s.restoreSchedule(this);
    }
  }

  /** The accounts of the {@link StepBudget}, including repeated rounds. */
  public record Steps(List<Long> shardProgress, long fresh, List<OpenSteps> returned) {}

  /**
   * What {@link SavedWorkers} stores of a worker beyond its {@link WorkerRecord}.
   *
   * @param latestSteps the steps of its finished round, on which the others' weights still depend
   */
  public record Worker(
      int slot,
      int rival,
      boolean aside,
      boolean passedOver,
      double lastOverlap,
      double overlapSeconds,
      double exchange,
      boolean predictable,
      boolean tried,
      boolean unused,
      double slowAt,
      int busySteps,
      long busyStart,
      double busyStride,
      double busyRate,
      long doneAtAssignment,
      double busySince,
      double pushedAt,
      boolean repeats,
      boolean overtaken,
      boolean quarantinedRound,
      boolean overlaps,
      @Nullable TrainOrder order,
      @Nullable Double share,
      StepTimes.@Nullable State times,
      boolean inCommonRound,
      WorkerCodec.@Nullable State link,
      @Nullable Integer latestSteps) {}
}
