package org.estafette.actor.server;

import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.training.monitor.RunControl.Reply;

/**
 * Where a run's model comes from: a server's participant owns it ({@link ServerDriver}), or it is
 * the mean of the workers' parameters ({@link MeanModel}). Used by the thread of the {@link
 * RunActor}.
 */
public interface ModelSource
    extends ModelWorkers, ModelLinks, ModelSteps, ModelStates, AutoCloseable {
  /** What a source needs of the run's actor. */
  interface Run {
    /** Handles a worker's registration again. */
    void register(ServerMessage.Register registration);

    /** Takes a worker out of the run for now. */
    void sendAway(RegisteredWorker worker, String why);

    /** Whether a checkpoint is being written. */
    boolean saving();

    /** Completes the reply when the next checkpoint is written, or has failed. */
    void save(CompletableFuture<Reply> reply);

    /** Reports that the run's progress has gone back to that of an earlier version. */
    void wentBack();
  }

  /** What a source is made from. */
  record Setup(
      ActorContext<ServerMessage> context,
      TimerScheduler<ServerMessage> timers,
      PausableTimers<ServerMessage> pausable,
      RunActor.Setup actor,
      WorkerRegistry workers,
      Run run) {}

  /** An extension with servers of its own offers this as a service. */
  interface Provider {
    /** The extension's source; empty if the run does not use the extension. */
    Optional<ModelSource> source(Setup setup);
  }

  /** Called once, when workers can reach the actor. */
  void start();

  /** Called after each message of the actor. */
  default void advance() {}

  /** Called every {@link LinkMonitor#INTERVAL}. */
  default void tick() {}

  /** Handles a message that the {@link RunActor} does not handle itself. Owns the updates in it. */
  void on(ServerMessage message);

  /** Ends training and dismisses the workers, unless they may still have to evaluate the model. */
  void end(RunEnd end);

  /** Whether {@link #last} is available, after {@link #end}. */
  boolean ended();

  @Override
  void close();
}
