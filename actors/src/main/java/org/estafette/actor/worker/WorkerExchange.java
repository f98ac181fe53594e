package org.estafette.actor.worker;

import akka.actor.typed.javadsl.ActorContext;
import java.util.function.DoubleSupplier;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Event;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * What differs between a worker with a server and one without: it holds the participant and sends
 * its messages. {@link TrainingActor} calls it, and it never calls the actor.
 */
sealed interface WorkerExchange permits ServerExchange, PeerExchange {
  /** What an exchange uses of its worker's actor. */
  record Parts(
      ActorContext<WorkerMessage> context,
      WorkerSetup setup,
      ServerRegistration server,
      WorkerSlot slot,
      LocalEffects local,
      WorkerFaults faults,
      WorkerInbox inbox,
      DoubleSupplier clock) {}

  /** Handles a message that only this kind of worker receives; ignores others. */
  void onMessage(WorkerMessage message);

  /** Whether there is a participant; there is none before the worker is registered. */
  boolean started();

  /** Passes an event to the participant. Before there is one, updates are released. */
  void onEvent(Event event);

  /** The run's model as this worker last got it, for the caller to close; null if it keeps none. */
  @Nullable Lease modelCopy();

  /** Reports discarded steps that an earlier participant had ordered. */
  void wasted(Decision.Wasted steps);

  /** Registers as a new incarnation, after the run has stopped counting on this one. */
  void registerAgain();

  /** Ends the participant, which would keep asking for rounds, until the worker registers again. */
  void suspend();

  /** Reports that the worker's script has used up its share of the batches. */
  default void outOfData() {}

  /** The situation in which a worker leaves on purpose. */
  enum Departure {
    WHILE_TRAINING,
    WHILE_PAUSED,
    TRAINER_ENDED
  }

  /** Begins to hand in the worker's work; false if there is nothing to wait for. */
  boolean beginLeaving(Departure why);

  void close();
}
