package org.estafette.algorithm.mailbox;

import com.google.auto.service.AutoService;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.jspecify.annotations.Nullable;

/**
 * Delivers neighbours' messages round by round, regardless of the order of arrival: a round is
 * delivered once every neighbour's message for it has arrived. Generations separate the trees
 * before and after a repair: after {@link #follow}, messages of earlier generations are refused,
 * and those of later generations wait.
 *
 * <p>Before the first {@code follow}, and from {@link #release} until the next complete round,
 * messages are delivered in order of their rounds without waiting. Answers to a request for
 * parameters never wait.
 *
 * <p>Holds models and contributions, and replaces none. ({@link GossipQueue} keeps only the newest,
 * for asynchronous workers.) Its size is bounded by {@code options.capacity()} messages: neighbours
 * × look-ahead.
 */
public final class RelayQueue implements UpdateQueue {
  private static final Admission ACCEPTED = new Admission.Accepted();

  private final List<Update> waiting = new ArrayList<>();
  private final int capacity;
  private Set<PeerId> neighbours = Set.of();
  private long generation = Long.MIN_VALUE;
  private boolean released;

  /** The message of the latest round delivered so far; its vector may already be released. */
  private @Nullable Update latest;

  /** Number of messages at the head that can be delivered. */
  private int deliverable;

  /** A queue of {@code options.capacity()} messages. */
  public RelayQueue(QueueOptions options) {
    this.capacity = options.capacity();
  }

  /**
   * Follows the tree of a generation. Call it again when the set of neighbours to wait for changes.
   *
   * @param sources neighbours whose messages a round needs: without newcomers that have not sent
   *     anything yet, and without those that have finished
   * @return headers of the messages from earlier generations, which are released
   */
  public List<Header> follow(long newGeneration, Set<PeerId> sources) {
    List<Header> refused = new ArrayList<>();
    if (newGeneration > generation) {
      generation = newGeneration;
      released = false;
      deliverable = 0;
      latest = null;
      waiting.removeIf(u -> {
        if (u.header().generation() >= generation || isAnswer(u)) {
          return false;
        }
        refused.add(u.header());
        u.discard();
        return true;
      });
    }
    neighbours = Set.copyOf(sources);
    deliverable = Math.min(deliverable, waiting.size());
    return refused;
  }

  /**
   * Stops waiting after the consumer's timeout: delivers this generation's messages as they are.
   */
  public void release() {
    released = true;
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
    if (update.header().generation() < generation && !isAnswer(update)) {
      update.discard();
      return new Admission.Refused(Refusal.OLD_EPOCH);
    }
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
    Update first = waiting.removeFirst();
    if (!isAnswer(first) && (latest == null || SendOrder.compareRounds(first, latest) > 0)) {
      latest = first;
    }
    return first;
  }

  @Override
  public boolean ready() {
    if (deliverable == 0) {
      deliverable = complete();
    }
    return deliverable > 0;
  }

  /** Number of messages in the first round if it can be delivered; otherwise 0. */
  private int complete() {
    if (waiting.isEmpty()) {
      return 0;
    }
    Update first = waiting.getFirst();
    if (isAnswer(first)) {
      return 1;
    }
    if (generation != Long.MIN_VALUE && first.header().generation() > generation) {
      return 0; // The consumer does not know that tree yet.
    }
    Set<PeerId> senders = new TreeSet<>();
    int count = 0;
    for (Update u : waiting) {
      if (SendOrder.compareRounds(u, first) != 0) {
        break;
      }
      senders.add(u.header().sender());
      count++;
    }
    if (latest != null && SendOrder.compareRounds(first, latest) <= 0) {
      return count; // Late, or another part of the current round: the consumer decides.
    }
    if (senders.containsAll(neighbours)) {
      released = false;
      return count;
    }
    return released || generation == Long.MIN_VALUE ? count : 0;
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
      return MethodInfo.of("relay", "Neighbours' messages in order of rounds.")
          .only(StrategyKind.RELAY, StrategyKind.GOSSIP);
    }

    @Override
    public UpdateQueue create(QueueOptions options) {
      return new RelayQueue(options);
    }
  }
}
