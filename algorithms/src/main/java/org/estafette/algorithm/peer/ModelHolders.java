package org.estafette.algorithm.peer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.ledger.Samples;

/**
 * Knows which workers hold the model of a run without a server, and which counted rounds each of
 * their models has. It keeps a vector clock for each worker, because a round also spreads through
 * the models of other workers.
 */
final class ModelHolders {
  /** A neighbour's report names a message that is at most so many of its sender's rounds old. */
  private static final int REMEMBERED_ROUNDS = 4;

  /**
   * The low bits of a clock's entry hold a sequence number. The high bits count the holders so far,
   * so that a reused index gets higher entries.
   */
  private static final int SEQUENCE_BITS = 40;

  private static final long[] NOTHING = {};

  private enum Stay {
    STAYS,
    FINISHES_ROUND,
    READY_TO_GO
  }

  /**
   * A worker's clock after a round. It describes the worker's messages numbered above {@code sent}.
   */
  private record Clock(long round, long sent, long[] heard) {}

  /** A worker from the moment that it has the model, until it is gone. */
  static final class Holder {
    final PeerId id;

    /**
     * The holder's index in all clocks. A later holder may reuse it, with a higher {@link #base}.
     */
    private final int index;

    private final long base;
    private final Deque<Clock> clocks = new ArrayDeque<>();
    private long[] heardBeforeMean = NOTHING;
    private Stay stay = Stay.STAYS;

    private Holder(PeerId id, int index, long base) {
      this.id = id;
      this.index = index;
      this.base = base;
    }

    private long stamp(long sequence) {
      return base + Math.clamp(sequence, 0, (1L << SEQUENCE_BITS) - 1);
    }

    /** By index, the newest message of each holder whose content is in this one's model. */
    private long[] heard() {
      return heardWhen(_ -> true);
    }

    private long[] heardWhen(Predicate<Clock> condition) {
      return clocks.reversed().stream()
          .filter(condition)
          .findFirst()
          .map(Clock::heard)
          .orElse(NOTHING);
    }
  }

  /**
   * A round that counts.
   *
   * @param sequence the messages of its worker with a higher number hold its work
   */
  record Counted(Holder by, long round, long sequence, int shard, Samples samples, long tokens) {
    LedgerEntry.Round entry() {
      return new LedgerEntry.Round(by.id.slot(), round, shard, samples.first(), samples.count());
    }

    private boolean isIn(long[] heard) {
      return by.index < heard.length && heard[by.index] > by.stamp(sequence);
    }
  }

  private final Map<PeerId, Holder> holders = new TreeMap<>();

  /** The counted rounds that some holder may still lack. */
  private final List<Counted> spreading = new ArrayList<>();

  /** The holders when the latest mean was begun. Some may have answered, and gone since. */
  private Set<Holder> asked = Set.of();

  private long stays;
  private int forgetAt;

  /** Records that the worker has the model. */
  Holder add(PeerId worker) {
    Holder known = holders.get(worker);
    if (known != null) {
      return known;
    }
    BitSet used = new BitSet();
    holders.values().forEach(holder -> used.set(holder.index));
    spreading.forEach(round -> used.set(round.by.index));
    Holder holder = new Holder(worker, used.nextClearBit(0), stays++ << SEQUENCE_BITS);
    holders.put(worker, holder);
    return holder;
  }

  Set<PeerId> all() {
    return holders.keySet();
  }

  /** Notes whose messages a worker has averaged in a round. */
  void averaged(Decision.Mixed round, RoundReceipt receipt) {
    Holder reporter = add(round.worker());
    int places = holders.values().stream().mapToInt(h -> h.index + 1).max().orElseThrow();
    long[] heard = merged(new long[places], reporter.heard());
    for (Holder sender : holders.values()) {
      Long claimed = receipt.averaged().get(sender.id.slot());
      if (claimed != null) {
        // A guest may claim any number, which must not vouch for the sender's future rounds.
        long sequence =
            Math.min(claimed, sender.clocks.isEmpty() ? 1 : sender.clocks.getLast().sent + 1);
        heard = merged(heard, sender.heardWhen(clock -> clock.sent < sequence));
        heard[sender.index] = Math.max(heard[sender.index], sender.stamp(sequence));
      }
    }
    if (receipt.averaged().isEmpty() && round.fresh() > 0) {
      // A user's own peer may not report whose messages it has used, so it is taken to have all.
      heard = Arrays.copyOf(heard, Math.max(heard.length, placesInUse()));
      for (Counted counted : spreading) {
        heard[counted.by.index] =
            Math.max(heard[counted.by.index], counted.by.stamp(counted.sequence + 1));
      }
    }
    reporter.clocks.add(new Clock(round.round(), receipt.sent(), heard));
    if (reporter.clocks.size() > REMEMBERED_ROUNDS) {
      reporter.clocks.remove();
    }
  }

  private int placesInUse() {
    return spreading.stream().mapToInt(round -> round.by.index + 1).max().orElse(0);
  }

  /** The elementwise maximum of two clocks. The first array is overwritten if it is long enough. */
  private static long[] merged(long[] into, long[] other) {
    long[] both = into.length < other.length ? Arrays.copyOf(into, other.length) : into;
    for (int i = 0; i < other.length; i++) {
      both[i] = Math.max(both[i], other[i]);
    }
    return both;
  }

  void counted(Counted round) {
    spreading.add(round);
  }

  /**
   * Forgets the rounds that every holder has. To save time, it looks only when the list has
   * doubled.
   */
  void forgetSpread() {
    if (spreading.size() > forgetAt) {
      spreading.removeIf(
          round -> holders.values().stream().allMatch(h -> h == round.by || round.isIn(h.heard())));
      forgetAt = 2 * spreading.size();
    }
  }

  /** The counted rounds that none of these holders has. */
  private List<Counted> lackedBy(Collection<Holder> some) {
    long[] heard = some.stream().map(Holder::heard).reduce(NOTHING, ModelHolders::merged);
    Set<Holder> authors = Set.copyOf(some);
    return spreading.stream().filter(r -> !authors.contains(r.by) && !r.isIn(heard)).toList();
  }

  /** Whether the other workers who stay have all counted rounds that this one has. */
  boolean passedOn(PeerId worker) {
    return passedOn(worker, List.of());
  }

  /** Like {@link #passedOn(PeerId)}, if the workers in {@code going} leave too. */
  boolean passedOn(PeerId worker, List<PeerId> going) {
    Holder holder = holders.get(worker);
    return holder == null
        || lackedBy(those(h -> h != holder && h.stay == Stay.STAYS && !going.contains(h.id)))
            .stream()
            .noneMatch(round -> round.by == holder || round.isIn(holder.heard()));
  }

  /** Whether a holder is neither leaving nor one of these. */
  boolean anyStaysBesides(List<PeerId> going) {
    return !going.containsAll(ids(h -> h.stay == Stay.STAYS));
  }

  void remove(PeerId worker) {
    holders.remove(worker);
  }

  /** Forgets and returns the counted rounds that no holder has. */
  List<Counted> takeLost() {
    List<Counted> lost = lackedBy(holders.values());
    spreading.removeAll(Set.copyOf(lost));
    return lost;
  }

  /** Records the clocks at the moment when the holders are asked for their models. */
  void beginMean() {
    asked = Set.copyOf(holders.values());
    asked.forEach(holder -> holder.heardBeforeMean = holder.heard());
  }

  /**
   * The counted rounds that a mean lacks.
   *
   * @param answered for each model in it, the last round that its worker had reported
   */
  List<Counted> missingFrom(Map<PeerId, Long> answered) {
    long[] heard = NOTHING;
    for (Holder holder : asked) {
      Long last = answered.get(holder.id);
      if (last != null) {
        heard = merged(heard, holder.heardBeforeMean);
        heard = merged(heard, holder.heardWhen(clock -> clock.round <= last));
      }
    }
    long[] inMean = heard;
    return spreading.stream()
        .filter(r ->
            answered.containsKey(r.by.id) && (asked.contains(r.by) || holders.get(r.by.id) == r.by)
                ? r.round > Objects.requireNonNull(answered.get(r.by.id))
                : !r.isIn(inMean))
        .toList();
  }

  private List<Holder> those(Predicate<Holder> condition) {
    return holders.values().stream().filter(condition).toList();
  }

  void leaving(PeerId worker, boolean idle) {
    add(worker).stay = idle ? Stay.READY_TO_GO : Stay.FINISHES_ROUND;
  }

  List<PeerId> leaving() {
    return ids(h -> h.stay != Stay.STAYS);
  }

  List<PeerId> readyToGo() {
    return ids(h -> h.stay == Stay.READY_TO_GO);
  }

  /** The leaving workers whose work has reached workers that stay. */
  List<PeerId> relieved() {
    return allLeave() ? List.of() : ids(h -> h.stay == Stay.READY_TO_GO && passedOn(h.id));
  }

  /** Whether there are holders, and all of them are leaving. */
  boolean allLeave() {
    return !holders.isEmpty() && holders.values().stream().noneMatch(h -> h.stay == Stay.STAYS);
  }

  boolean allReadyToGo() {
    return allLeave() && holders.values().stream().allMatch(h -> h.stay == Stay.READY_TO_GO);
  }

  private List<PeerId> ids(Predicate<Holder> condition) {
    return those(condition).stream().map(holder -> holder.id).toList();
  }

  void clear() {
    holders.clear();
    spreading.clear();
  }
}
