package org.estafette.actor.cluster;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.estafette.actor.chaos.RunFaults;
import org.estafette.actor.monitor.RunControl;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.run.RunClock;
import org.estafette.actor.server.RunResult;
import org.jspecify.annotations.Nullable;

/** Sends commands to the run's actor. Commands still unanswered when the run ends fail. */
final class ActorRunControl implements RunControl {
  private final Consumer<ServerMessage> tell;
  private final CompletableFuture<RunResult> result;
  private final @Nullable RunFaults faults;
  private final RunClock clock;

  /**
   * @param tell sends to the actor, at once or when it is up
   * @param result of the run
   * @param faults the run's fault injection; null if it allows none
   * @param clock the run's clock
   */
  ActorRunControl(
      Consumer<ServerMessage> tell,
      CompletableFuture<RunResult> result,
      @Nullable RunFaults faults,
      RunClock clock) {
    this.tell = tell;
    this.result = result;
    this.faults = faults;
    this.clock = clock;
  }

  private CompletionStage<Outcome> ask(
      Function<CompletableFuture<Outcome>, ServerMessage.Command> command) {
    CompletableFuture<Outcome> reply = new CompletableFuture<>();
    tell.accept(command.apply(reply));
    failAtEnd(reply);
    return reply;
  }

  /** Completes the reply if the run ends before its actor has answered. */
  private void failAtEnd(CompletableFuture<Outcome> reply) {
    result.whenComplete((ending, failure) ->
        reply.complete(
            new Outcome.Conflict(
                ending != null
                    ? "the run has ended: " + ending.reason()
                    : "the run has failed: " + failure)));
  }

  @Override
  public CompletionStage<Outcome> pause(String by) {
    return ask(reply -> new ServerMessage.Pause(by, reply));
  }

  @Override
  public CompletionStage<Outcome> resume(String by) {
    return ask(reply -> new ServerMessage.Resume(by, reply));
  }

  @Override
  public CompletionStage<Outcome> checkpoint(String by) {
    return ask(reply -> new ServerMessage.CheckpointNow(by, reply));
  }

  @Override
  public CompletionStage<Outcome> stop(String by) {
    return ask(reply -> new ServerMessage.StopNow(by, reply));
  }

  @Override
  public CompletionStage<Outcome> release(String worker, String by) {
    return ask(reply -> new ServerMessage.ReleaseWorker(worker, by, reply));
  }

  @Override
  public CompletionStage<Outcome> change(Map<String, String> keys, String by) {
    Map<String, String> copy = Map.copyOf(keys);
    return ask(reply -> new ServerMessage.Change(copy, by, reply));
  }

  @Override
  public CompletionStage<Outcome> fault(String fault, String by) {
    RunFaults f = faults;
    if (f == null) {
      return CompletableFuture.completedFuture(
          new Outcome.Conflict(
              "estafette.faults.enabled = false (expected true to inject faults); start the run"
                  + " with --set faults.enabled=true"));
    }
    if (result.isDone()) {
      CompletableFuture<Outcome> reply = new CompletableFuture<>();
      failAtEnd(reply);
      return reply;
    }
    return f.inject(fault, clock.getAsDouble());
  }
}
