package org.estafette.algorithm.mailbox;

import com.google.auto.service.AutoService;
import java.util.ArrayDeque;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.jspecify.annotations.Nullable;

/** Delivers updates in order of arrival; refuses those beyond its capacity. */
public final class FifoQueue implements UpdateQueue {
  private static final Admission ACCEPTED = new Admission.Accepted();

  private final ArrayDeque<Update> waiting = new ArrayDeque<>();
  private final int capacity;

  public FifoQueue(QueueOptions options) {
    this.capacity = options.capacity();
  }

  @Override
  public Admission offer(Update update) {
    if (waiting.size() >= capacity) {
      update.discard();
      return new Admission.Refused(Refusal.BACKLOG);
    }
    waiting.add(update);
    return ACCEPTED;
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

  @AutoService(MailboxProvider.class)
  public static class Provider implements MailboxProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("fifo", "The method of the other keys, in order of arrival.");
    }

    @Override
    public UpdateQueue create(QueueOptions options) {
      return new FifoQueue(options);
    }
  }

  /** {@code estafette.mailbox = "gossip"}, whose worker sorts the updates itself. */
  @AutoService(MailboxProvider.class)
  public static final class OfGossip extends Provider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("gossip", "Gossip; sets strategy.")
          .only(StrategyKind.RELAY, StrategyKind.GOSSIP);
    }
  }

  /** {@code estafette.mailbox = "relay"}, whose worker sorts the updates itself. */
  @AutoService(MailboxProvider.class)
  public static final class OfRelay extends Provider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("relay", "RelaySum; sets strategy.")
          .only(StrategyKind.RELAY, StrategyKind.GOSSIP);
    }
  }
}
