package org.estafette.training.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.mailbox.Admission;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.jspecify.annotations.Nullable;

/** A user's queue, which turns the order of waiting updates round. */
public final class NewestFirstQueue implements UpdateQueue {
  private final Deque<Update> waiting = new ArrayDeque<>();

  public NewestFirstQueue(QueueOptions options) {}

  @Override
  public Admission offer(Update update) {
    waiting.push(update);
    return new Admission.Accepted();
  }

  @Override
  public @Nullable Update poll() {
    return waiting.poll();
  }

  @Override
  public boolean ready() {
    return !waiting.isEmpty();
  }

  @Override
  public int size() {
    return waiting.size();
  }
}
