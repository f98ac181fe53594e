package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.pace.Agreement;
import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * What decides who gets which steps and weights, beyond the {@link ServerState}. A server that
 * takes over voids all rounds and measures anew, but a simulation must go on bit for bit. One that
 * has overlapped rounds is never resumed.
 *
 * @param reviewedAt when the slow workers were last reviewed
 * @param longestRound seconds of the longest round among the pushes that are held
 * @param watchesLateRounds whether the timer for late rounds is set
 * @param steps those that are handed out
 * @param workers one for each of the state's workers
 * @param weights null unless they are by agreement
 */
public record ScheduleState(
    double reviewedAt,
    double longestRound,
    boolean watchesLateRounds,
    Steps steps,
    List<Worker> workers,
    @Nullable Weights weights) {

  /** That of the server; null if its policies keep nothing. */
  public static @Nullable ScheduleState of(Server server) {
    return ForwardingServer.innermost(server) instanceof AbstractServer s ? s.schedule() : null;
  }

  /** Completes a server that has just restored the state with which this was saved. */
  public void restore(Server server) {
    if (ForwardingServer.innermost(server) instanceof AbstractServer s) {
      s.restoreSchedule(this);
    }
  }

  /** The accounts of the {@link StepBudget}, with repeated rounds. */
  record Steps(long outstanding, List<Long> shardProgress, long fresh, List<OpenSteps> returned) {}

  /** What {@link SavedWorkers} stores of a worker beyond its {@link WorkerRecord}. */
  record Worker(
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
      double rate,
      double othersRate,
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
      @Nullable Double share) {}

  /** The state of {@link AgreementWeighting}, with three numbers for each worker's claim. */
  record Weights(
      Agreement.State agreement, LongRoundMomentum.Turn turn, List<List<Double>> claims) {}
}
