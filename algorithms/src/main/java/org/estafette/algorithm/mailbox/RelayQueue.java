package org.estafette.algorithm.mailbox;

import com.google.auto.service.AutoService;
import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.jspecify.annotations.Nullable;

/**
 * Delivers neighbours' waiting messages in the order of their rounds, regardless of the order of
 * arrival. It does not wait for a round to be complete: the consumer does. Answers to a request for
 * parameters come first.
 *
 * <p>Holds models and contributions, and replaces none. ({@link GossipQueue} keeps only the newest,
 * for asynchronous workers.) Its size is bounded by {@code options.capacity()} messages: neighbours
 * × look-ahead.
 */
public final class RelayQueue implements UpdateQueue {
  private static final Admission ACCEPTED = new Admission.Accepted();

  private final List<Update> waiting = new ArrayList<>();
  private final int capacity;

  /** Number of messages at the head that can be delivered. */
  private int deliverable;

  /** A queue of {@code options.capacity()} messages. */
  public RelayQueue(QueueOptions options) {
    this.capacity = options.capacity();
  }

  @Override
  public Delivery delivery() {
    return Delivery.ROUNDS;
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException for an update that is not exchanged between neighbours
   */
  @Override
  public Admission offer(Update update) {
    SendOrder.tag(update);
    int at = waiting.size();
    while (at > deliverable && before(update, waiting.get(at - 1))) {
      at--;
    }
    for (Update u : waiting) {
      if (sameIdentity(u.header(), update.header())
          && SendOrder.tag(u).part() == SendOrder.tag(update).part()) {
        update.discard();
        return new Admission.Refused(Refusal.DUPLICATE);
      }
    }
    if (waiting.size() >= capacity) {
      update.discard();
      return new Admission.Refused(Refusal.BACKLOG);
    }
    waiting.add(at, update);
    if (isAnswer(update)) {
      deliverable++;
    }
    return ACCEPTED;
  }

  private static boolean before(Update a, Update b) {
    return isAnswer(a) && !isAnswer(b) || !isAnswer(b) && SendOrder.compareRounds(a, b) < 0;
  }

  private static boolean isAnswer(Update u) {
    return u instanceof NeighbourModel m && m.tag().isAnswer();
  }

  private static boolean sameIdentity(Header a, Header b) {
    return a.sender().equals(b.sender())
        && a.incarnation() == b.incarnation()
        && a.sequence() == b.sequence();
  }

  @Override
  public @Nullable Update poll() {
    if (!ready()) {
      return null;
    }
    deliverable--;
    return waiting.removeFirst();
  }

  @Override
  public boolean ready() {
    if (deliverable == 0) {
      deliverable = firstRound();
    }
    return deliverable > 0;
  }

  /** The number of messages in the first round; an answer counts as a round of its own. */
  private int firstRound() {
    if (waiting.isEmpty()) {
      return 0;
    }
    Update first = waiting.getFirst();
    return isAnswer(first)
        ? 1
        : (int) waiting.stream().takeWhile(u -> SendOrder.compareRounds(u, first) == 0).count();
  }

  @Override
  public int size() {
    return waiting.size();
  }

  @Override
  public int clear() {
    int n = waiting.size();
    waiting.forEach(Update::discard);
    waiting.clear();
    deliverable = 0;
    return n;
  }

  /** {@code estafette.mailbox = "relay"}. */
  @AutoService(MailboxProvider.class)
  public static final class Provider implements MailboxProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("relay", "RelaySum; sets strategy.")
          .only(StrategyKind.RELAY, StrategyKind.GOSSIP);
    }

    @Override
    public UpdateQueue create(QueueOptions options) {
      return new RelayQueue(options);
    }
  }
}
