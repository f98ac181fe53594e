package org.estafette.algorithm.mailbox;

import com.google.auto.service.AutoService;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.jspecify.annotations.Nullable;

/**
 * Merges waiting pseudo-gradients that belong to the same momentum period of N pushes: those up to
 * and including the next momentum refresh are delivered as one {@link
 * org.estafette.algorithm.MergedPush}, which the server applies in a single pass over memory.
 *
 * <p>The next push has position {@code counter mod N} in the period, where {@code counter} is the
 * last value given to {@link #advancedTo}; a push that the consumer refuses does not advance it.
 *
 * <p>Pushes are not summed on arrival. A sum would round differently under load, would need each
 * push's weight before its staleness is known, and could not give a refused push back. The price is
 * one vector for each waiting push.
 */
public final class MergingQueue implements UpdateQueue {
  private static final Admission ACCEPTED = new Admission.Accepted();

  private final ArrayDeque<PseudoGradient> waiting = new ArrayDeque<>();
  private final int capacity;
  private final int period;
  private long counter;

  public MergingQueue(QueueOptions options) {
    this.capacity = options.capacity();
    this.period = options.period();
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException for an update that is not a single pseudo-gradient
   */
  @Override
  public Admission offer(Update update) {
    if (!(update instanceof PseudoGradient push)) {
      throw new IllegalArgumentException(
          "a delayed-Nesterov mailbox was offered a "
              + update.getClass().getSimpleName()
              + " (expected a PseudoGradient); choose another mailbox for this actor");
    }
    if (waiting.size() >= capacity) {
      push.discard();
      return new Admission.Refused(Refusal.BACKLOG);
    }
    int inPeriod = (int) ((counter + waiting.size()) % period);
    int mergeable = Math.min(inPeriod, waiting.size());
    waiting.add(push);
    return mergeable == 0 ? ACCEPTED : new Admission.Merged(queuedBefore(mergeable).header());
  }

  /** The push queued {@code back} places before the last one. */
  private PseudoGradient queuedBefore(int back) {
    var it = waiting.descendingIterator();
    PseudoGradient push = it.next();
    for (int i = 0; i < back; i++) {
      push = it.next();
    }
    return push;
  }

  @Override
  public @Nullable Update poll() {
    if (waiting.isEmpty()) {
      return null;
    }
    int room = period - (int) (counter % period);
    int take = Math.min(room, waiting.size());
    if (take == 1) {
      return waiting.remove();
    }
    List<PseudoGradient> members = new ArrayList<>(take);
    for (int i = 0; i < take; i++) {
      members.add(waiting.remove());
    }
    return new MergedPush(members);
  }

  @Override
  public boolean ready() {
    return !waiting.isEmpty();
  }

  @Override
  public int size() {
    return waiting.size();
  }

  @Override
  public void advancedTo(long counter) {
    this.counter = counter;
  }

  @Override
  public int clear() {
    int n = waiting.size();
    waiting.forEach(PseudoGradient::discard);
    waiting.clear();
    return n;
  }

  @AutoService(MailboxProvider.class)
  public static final class Provider implements MailboxProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("delayed-nesterov", "Delayed Nesterov; sets outer.rule.")
          .only(StrategyKind.ASYNC, StrategyKind.SYNC);
    }

    @Override
    public UpdateQueue create(QueueOptions options) {
      return new MergingQueue(options);
    }
  }
}
