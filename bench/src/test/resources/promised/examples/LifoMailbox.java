package org.example;

import com.google.auto.service.AutoService;
import java.util.ArrayDeque;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.mailbox.Admission;
import org.estafette.algorithm.mailbox.MailboxProvider;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.StrategyKind;
import org.jspecify.annotations.Nullable;

/** A mailbox policy in one file: the newest update first, or the oldest. */
final class LifoMailbox implements UpdateQueue {
  private static final Option<Boolean> OLDEST_FIRST =
      Option.flag("oldest-first", false, "Delivers the oldest update first.");

  private final ArrayDeque<Update> waiting = new ArrayDeque<>();
  private final int capacity;
  private final boolean oldestFirst;

  LifoMailbox(QueueOptions options) {
    this.capacity = options.capacity();
    this.oldestFirst = options.get(OLDEST_FIRST);
  }

  @Override
  public Admission offer(Update update) {
    if (waiting.size() >= capacity) {
      update.discard();
      return new Admission.Refused(Refusal.BACKLOG);
    }
    waiting.add(update);
    return new Admission.Accepted();
  }

  @Override
  public @Nullable Update poll() {
    return oldestFirst ? waiting.pollFirst() : waiting.pollLast();
  }

  @Override
  public boolean ready() {
    return !waiting.isEmpty();
  }

  @Override
  public int size() {
    return waiting.size();
  }

  /** {@code estafette.mailbox = "lifo"}. */
  @AutoService(MailboxProvider.class)
  public static final class Provider implements MailboxProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("lifo", "The newest update first.", OLDEST_FIRST)
          .only(StrategyKind.ASYNC, StrategyKind.SYNC);
    }

    @Override
    public UpdateQueue create(QueueOptions options) {
      return new LifoMailbox(options);
    }
  }
}
