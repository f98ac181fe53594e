package org.estafette.actor.server;

import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;

/**
 * Where a run's model comes from: a server's participant owns it ({@link ServerDriver}), or it is
 * the mean of the workers' parameters ({@link MeanModel}). Used by the thread of the {@link
 * RunActor}.
 */
interface ModelSource extends ModelWorkers, ModelLinks, ModelSteps, ModelStates, AutoCloseable {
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
