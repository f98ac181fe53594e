package org.estafette.actor.server;

import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.control.RunContext;
import org.estafette.actor.monitor.LiveRun;
import org.estafette.actor.monitor.RunMonitor;
import org.estafette.actor.run.PausableClock;
import org.estafette.actor.run.RunFactory;
import org.estafette.actor.run.StateCheckpoints;
import org.estafette.actor.transport.TensorPort;
import org.estafette.algorithm.server.ServerState;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link RunActor} needs.
 *
 * @param run number of the run
 * @param factory creates the participant and the model
 * @param port for tensors
 * @param monitor tracks the run's progress
 * @param checkpoints of the run
 * @param resume state to resume from; null for a new run
 * @param live status of the run, for display
 * @param clock the run's clock
 * @param faults the fault injection of the run
 * @param runContext name and folder of the run
 * @param epoch claimed for this actor; writes and messages of earlier ones are refused
 * @param result completed when the run has ended and its last checkpoint is written
 */
public record RunSetup(
    long run,
    RunFactory factory,
    TensorPort port,
    RunMonitor monitor,
    StateCheckpoints checkpoints,
    @Nullable ServerState resume,
    LiveRun live,
    PausableClock clock,
    FaultHooks faults,
    RunContext runContext,
    long epoch,
    CompletableFuture<RunResult> result) {
  /** Records events of the run. */
  EventLog log() {
    return new EventLog(monitor, live, clock);
  }

  /** Fails the run if the actor's constructor throws. */
  void fail(RuntimeException e) {
    result.completeExceptionally(e instanceof UncheckedIOException io ? io.getCause() : e);
  }
}
