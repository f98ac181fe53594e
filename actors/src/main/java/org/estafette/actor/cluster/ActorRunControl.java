package org.estafette.actor.cluster;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.estafette.actor.chaos.FaultInjection;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.server.RunResult;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.run.PausableClock;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to the run's actor. Commands still unanswered when the run ends fail.
 *
 * @param faults null if the run allows no faults
 */
record ActorRunControl(
    Consumer<ServerMessage> tell,
    CompletableFuture<RunResult> result,
    @Nullable FaultInjection faults,
    PausableClock clock)
    implements RunControl {
  private CompletionStage<Reply> ask(
      Function<CompletableFuture<Reply>, ServerMessage.Command> command) {
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    tell.accept(command.apply(reply));
    failAtEnd(reply);
    return reply;
  }

  /** Completes the reply if the run ends before its actor has answered. */
  private void failAtEnd(CompletableFuture<Reply> reply) {
    result.whenComplete((ending, failure) ->
        reply.complete(
            new Reply.Conflict(
                ending != null
                    ? "the run has ended: " + ending.reason()
                    : "the run has failed: " + failure)));
  }

  @Override
  public CompletionStage<Reply> pause(String by) {
    return ask(reply -> new ServerMessage.Pause(by, reply));
  }

  @Override
  public CompletionStage<Reply> resume(String by) {
    return ask(reply -> new ServerMessage.Resume(by, reply));
  }

  @Override
  public CompletionStage<Reply> checkpoint(String by) {
    return ask(reply -> new ServerMessage.CheckpointNow(by, reply));
  }

  @Override
  public CompletionStage<Reply> stop(String by) {
    return ask(reply -> new ServerMessage.StopNow(by, reply));
  }

  @Override
  public CompletionStage<Reply> release(String worker, String by) {
    return ask(reply -> new ServerMessage.ReleaseWorker(worker, by, reply));
  }

  @Override
  public CompletionStage<Reply> change(Map<String, String> keys, String by) {
    Map<String, String> copy = Map.copyOf(keys);
    return ask(reply -> new ServerMessage.Change(copy, by, reply));
  }

  @Override
  public CompletionStage<Reply> fault(String fault, String by) {
    if (faults == null) {
      return CompletableFuture.completedFuture(
          new Reply.Conflict(
              "estafette.faults.enabled = false (expected true to inject faults); start the run"
                  + " with --set faults.enabled=true"));
    }
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    failAtEnd(reply);
    if (!reply.isDone()) {
      faults.inject(fault, clock.getAsDouble(), reply);
    }
    return reply;
  }
}
