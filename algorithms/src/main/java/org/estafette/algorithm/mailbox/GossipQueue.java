package org.estafette.algorithm.mailbox;

import com.google.auto.service.AutoService;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.jspecify.annotations.Nullable;

/**
 * Keeps only the newest model of each sender: it replaces an older one, and an older one that
 * arrives late is refused. The sender that has waited longest is served first; replacing its model
 * does not cost it its place.
 *
 * <p>For workers that never wait for a round. Only {@linkplain Update.Conflatable whole models} may
 * be replaced: {@link #offer} throws for a contribution before anything is lost.
 *
 * <p>Its size is bounded by the number of senders times the parts that each sends.
 */
public final class GossipQueue implements UpdateQueue {
  private static final Admission ACCEPTED = new Admission.Accepted();

  private record Key(PeerId sender, int part) {}

  private final Map<Key, Update.Conflatable> waiting = new LinkedHashMap<>();
  private final int capacity;

  /** A queue for {@code options.capacity()} pairs of sender and part. */
  public GossipQueue(QueueOptions options) {
    this.capacity = options.capacity();
  }

  @Override
  public Delivery delivery() {
    return Delivery.NEWEST;
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException for a contribution, which must not be replaced
   */
  @Override
  public Admission offer(Update update) {
    if (!(update instanceof Update.Conflatable model)) {
      throw new IllegalArgumentException(
          "a gossip mailbox was offered a "
              + update.getClass().getSimpleName()
              + " of "
              + update.header().sender()
              + ", which counts exactly once (expected a whole model, of which the newest is"
              + " enough); choose the mailbox fifo or relay for this method");
    }
    return supersede(model);
  }

  private Admission supersede(Update.Conflatable model) {
    Key key = new Key(model.header().sender(), part(model));
    Update.Conflatable older = waiting.get(key);
    if (older == null) {
      if (waiting.size() >= capacity) {
        model.discard();
        return new Admission.Refused(Refusal.BACKLOG);
      }
      waiting.put(key, model);
      return ACCEPTED;
    }
    int order = SendOrder.compare(model, older);
    if (order <= 0) {
      model.discard();
      return new Admission.Refused(order == 0 ? Refusal.DUPLICATE : Refusal.ROUND_OVER);
    }
    Header old = older.header();
    waiting.put(key, model);
    older.discard();
    return new Admission.Superseded(old);
  }

  private static int part(Update.Conflatable model) {
    return model instanceof NeighbourModel m ? m.tag().part() : 0;
  }

  @Override
  public @Nullable Update poll() {
    Iterator<Update.Conflatable> it = waiting.values().iterator();
    if (!it.hasNext()) {
      return null;
    }
    Update first = it.next();
    it.remove();
    return first;
  }

  @Override
  public boolean ready() {
    return !waiting.isEmpty();
  }

  @Override
  public int size() {
    return waiting.size();
  }

  /** {@code estafette.mailbox = "gossip"}. */
  @AutoService(MailboxProvider.class)
  public static final class Provider implements MailboxProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("gossip", "Gossip; sets strategy.")
          .only(StrategyKind.RELAY, StrategyKind.GOSSIP);
    }

    @Override
    public UpdateQueue create(QueueOptions options) {
      return new GossipQueue(options);
    }
  }
}
