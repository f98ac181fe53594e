package org.estafette.actor.mailbox;

import akka.actor.ActorRef;
import akka.dispatch.Envelope;
import akka.dispatch.MessageQueue;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.mailbox.Admission;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has two queues: control messages are delivered first and in order, updates as the policy decides.
 * Senders and the dispatcher call it from different threads; each holds the lock only briefly.
 */
public final class UpdateMessageQueue implements MessageQueue {
  private static final Logger LOG = LoggerFactory.getLogger(UpdateMessageQueue.class);

  /** A policy that fails on this many updates in a row would keep the run from ever ending. */
  private static final int MAX_FAILURES = 16;

  private final ArrayDeque<Envelope> control = new ArrayDeque<>();
  private final UpdateQueue updates;
  private @Nullable UpdateEnvelope template;
  private long superseded;
  private Consumer<Header> onSuperseded = _ -> {};
  private int failures;
  private boolean broken;

  UpdateMessageQueue(UpdateQueue updates) {
    this.updates = updates;
  }

  @Override
  public synchronized void enqueue(ActorRef receiver, Envelope envelope) {
    if (!(envelope.message() instanceof UpdateEnvelope message)) {
      control.add(envelope);
      return;
    }
    template = message;
    Update update = message.update();
    var header = update.header();
    switch (offer(update)) {
      case Admission.Refused(var reason) ->
          control.add(new Envelope(message.refused(header, reason), envelope.sender()));
      case Admission.Superseded s -> {
        superseded++;
        onSuperseded.accept(s.old());
      }
      case Admission.Accepted a -> {}
      case Admission.Merged m -> {}
    }
  }

  /**
   * Akka swallows exceptions of a mailbox: the sender would wait forever, and the update's memory
   * would leak.
   */
  private Admission offer(Update update) {
    try {
      Admission admission =
          updates.offer(update instanceof PseudoGradient push ? push.forQueue() : update);
      failures = 0;
      return admission;
    } catch (RuntimeException e) {
      LOG.error("mailbox policy {} failed on {}", updates.getClass().getName(), update.header(), e);
      update.discard();
      if (++failures == MAX_FAILURES) {
        fail("on " + MAX_FAILURES + " updates in a row", e);
      }
      return new Admission.Refused(Refusal.MAILBOX_FAILED);
    }
  }

  /** Makes the actor fail with the cause, instead of waiting for updates that never come. */
  private void fail(String when, RuntimeException cause) {
    if (!broken && template != null) {
      broken = true;
      String message =
          "the mailbox policy " + updates.getClass().getName() + " failed " + when + ": " + cause;
      control.add(
          new Envelope(
              template.failed(new IllegalStateException(message, cause)), ActorRef.noSender()));
    }
  }

  // Akka expects null if there is no message to deliver.
  @SuppressWarnings("NullAway")
  @Override
  public synchronized Envelope dequeue() {
    Envelope next = control.poll();
    if (next != null || broken) {
      return next;
    }
    Update update;
    try {
      update = updates.poll();
    } catch (RuntimeException e) {
      fail("to hand out an update", e);
      return control.poll();
    }
    UpdateEnvelope envelope = template;
    if (update == null || envelope == null) {
      return null;
    }
    return new Envelope(envelope.with(update), ActorRef.noSender());
  }

  @Override
  public synchronized int numberOfMessages() {
    return control.size() + updates.size();
  }

  @Override
  public synchronized boolean hasMessages() {
    try {
      return !control.isEmpty() || (!broken && updates.ready());
    } catch (RuntimeException e) {
      fail("to say whether an update is ready", e);
      return !control.isEmpty();
    }
  }

  /** Tells the policy how many updates the actor has applied in total. */
  public synchronized void advancedTo(long counter) {
    updates.advancedTo(counter);
  }

  /** Updates that a newer one of the same sender replaced before they were read. */
  public synchronized long superseded() {
    return superseded;
  }

  /** Passes each superseded update to the listener, on the thread that enqueues the newer one. */
  public synchronized void onSuperseded(Consumer<Header> listener) {
    onSuperseded = listener;
  }

  public synchronized int waiting() {
    return updates.size();
  }

  @Override
  public synchronized void cleanUp(ActorRef owner, MessageQueue deadLetters) {
    for (Envelope e = control.poll(); e != null; e = control.poll()) {
      deadLetters.enqueue(owner, e);
    }
    updates.clear();
  }
}
