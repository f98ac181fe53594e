package org.estafette.simulation;

import java.util.List;
import org.estafette.algorithm.server.ScheduleState;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.WorkerState;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a simulation between two events. Resuming from it gives the same bits as an
 * uninterrupted run.
 *
 * @param now virtual seconds
 * @param sequence events scheduled so far
 * @param handled events handled so far
 * @param busyUntil when the server is free again
 * @param schedule the rest of the server; null if none was saved
 * @param pending what will happen, in order
 */
public record SimulationState(
    double now,
    long sequence,
    long handled,
    double busyUntil,
    ServerState server,
    @Nullable ScheduleState schedule,
    List<WorkerSnapshot> workers,
    List<ScheduledEvent> pending) {

  public SimulationState withServer(ServerState other) {
    return new SimulationState(
        now, sequence, handled, busyUntil, other, schedule, workers, pending);
  }

  /**
   * One worker.
   *
   * @param incarnation how often it has been started
   * @param participant its algorithm's state
   * @param loaded the parameters that it holds; null before the first
   * @param trainer its inner optimizer
   */
  public record WorkerSnapshot(
      int incarnation,
      boolean live,
      WorkerState participant,
      @Nullable FlatVector loaded,
      TrainerState trainer) {}
}
