package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.StepTimes;
import org.estafette.algorithm.scheduler.Weighting;
import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * What decides who gets which samples and weights, beyond the {@link ServerState}. A server that
 * takes over voids all rounds and measures anew, but a simulation must go on bit for bit. One that
 * has overlapped rounds is never resumed.
 *
 * @param reviewedAt when the slow workers were last reviewed
 * @param longestRound seconds of the longest round among the pushes that are held
 * @param watchesLateRounds whether the timer for late rounds is set
 * @param steps those that are handed out
 * @param workers one for each of the state's workers
 * @param weights null unless they are by agreement
 * @param plan of the rounds; null if none was saved
 * @param deadline of the common round; null if there is none
 * @param turn null if none was saved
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
  /** Of the common round, and whether a worker has got it. */
  public record Turn(long number, boolean taken) {}

  /** That of the server; null if its policies keep nothing. */
  public static @Nullable ScheduleState of(Server server) {
    return ForwardingServer.innermost(server) instanceof ParameterServer s
        ? s.pacing.schedule()
        : null;
  }

  /** Completes a server that has just restored the state with which this was saved. */
  public void restore(Server server) {
    if (ForwardingServer.innermost(server) instanceof ParameterServer s) {
      s.restoreSchedule(this);
    }
  }

  /** The accounts of the {@link StepBudget}, with repeated rounds. */
  public record Steps(List<Long> shardProgress, long fresh, List<OpenSteps> returned) {}

  /**
   * What {@link SavedWorkers} stores of a worker beyond its {@link WorkerRecord}.
   *
   * @param latestSteps of a finished round, on which the weights of the others' pushes still depend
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
