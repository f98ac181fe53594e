package org.estafette.algorithm.server.direct;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.DirectPlan;
import org.estafette.algorithm.server.direct.DirectMessage.Orders;
import org.estafette.algorithm.server.direct.DirectMessage.Partition;
import org.estafette.algorithm.server.direct.DirectMessage.Receipt;
import org.estafette.algorithm.server.direct.DirectMessage.Source;
import org.estafette.algorithm.server.direct.DirectMessage.Term;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the members of the direct exchange and the owners of slices, and sends them their orders.
 */
final class DirectGroup {

  /**
   * Every member needs a connection to each owner, and further owners would save little bandwidth.
   */
  private static final int MOST_OWNERS = 32;

  /** Orders may be lost, so a former member gets them again before this many answers. */
  private static final int REPETITIONS = 2;

  /** A push with less than this share of its worker's usual weight has been discounted as stale. */
  private static final double DISCOUNTED = 0.5;

  /** The usual weight falls to no less than this share per push, which tracks a growing group. */
  private static final double FADING_WEIGHT = 0.9;

  private static final class Known {
    final Deque<Receipt> receipts = new ArrayDeque<>();
    int incarnation;

    /** Whether the worker has pushed since it fetched the parameters as a newcomer. */
    boolean caughtUp;

    boolean hasOwned;

    /** The last exchange whose sums the worker is sent, unless it is heard from again. */
    long getsUntil;

    int untold;

    /** The usual weight of the worker's pushes, without any discount for staleness. */
    double weight;
  }

  private final DirectPlan plan;
  private final DirectWire wire;

  private final Map<PeerId, Known> known = new TreeMap<>();
  private List<PeerId> members = List.of();
  private Partition partition = Partition.NONE;
  private Partition former = Partition.NONE;
  private long partitions;

  DirectGroup(DirectPlan plan, DirectWire wire) {
    this.plan = plan;
    this.wire = wire;
  }

  List<PeerId> members() {
    return members;
  }

  Partition partition() {
    return partition;
  }

  /**
   * The members that get an exchange's sums. Silent ones are left out, lest their links be flooded.
   */
  List<PeerId> receivers(long exchange) {
    return members.stream().filter(member -> exchange <= get(member).getsUntil).toList();
  }

  /** The current or the previous partition, if it has that number; otherwise null. */
  @Nullable Partition numbered(long number) {
    return Stream.of(partition, former)
        .filter(one -> one.number() == number && !one.owners().isEmpty())
        .findFirst()
        .orElse(null);
  }

  /** Records a pull or push of a worker that is able to take part. */
  void heard(Header from, boolean isPush, long exchanges) {
    Known worker = known.get(from.sender());
    if (worker == null || worker.incarnation < from.incarnation()) {
      forget(from.sender());
      worker = new Known();
      worker.incarnation = from.incarnation();
      known.put(from.sender(), worker);
    }
    worker.caughtUp |= isPush;
    worker.getsUntil = exchanges + DirectRounds.MOST_WAIT;
  }

  boolean isLive(PeerId worker) {
    return worker.isServer() || known.containsKey(worker);
  }

  /**
   * Records that a worker downloads the parameters. Its next push and its sums would be late, so a
   * newcomer owns no slice before that push. {@link DirectPlan} judges former owners.
   */
  void fetches(PeerId worker, long exchanges) {
    if (known.containsKey(worker)) {
      get(worker).getsUntil = exchanges + DirectRounds.KEPT_EXCHANGES - DirectRounds.MOST_WAIT;
      get(worker).caughtUp &= get(worker).hasOwned;
    }
  }

  void retain(Set<PeerId> live) {
    known.keySet().stream().filter(worker -> !live.contains(worker)).toList().forEach(this::forget);
  }

  private void forget(PeerId worker) {
    known.remove(worker);
    plan.forget(worker);
  }

  /**
   * Makes these workers the members, if they are enough, and sends orders to those whose role
   * changes. A newcomer owns no slice until it has pushed, so that nobody waits for its download.
   */
  void regroup(List<PeerId> able, double now, Header from, Effects effects) {
    boolean begun = able.stream().anyMatch(worker -> get(worker).caughtUp);
    // A member that is late for the run's first round keeps its slice, and is awaited.
    List<PeerId> owners =
        able.size() < 2 || !plan.isDirect()
            ? List.of()
            : able.stream()
                .filter(worker ->
                    plan.mayOwn(worker, now)
                        && (get(worker).caughtUp
                            || !begun
                            || (partition.owners().contains(worker) && members.contains(worker))))
                .limit(MOST_OWNERS)
                .toList();
    owners.forEach(owner -> get(owner).hasOwned = true);
    // The server owns a slice too, which shortens both phases for the members.
    if (!owners.isEmpty() && plan.mayOwn(PeerId.SERVER, now)) {
      owners = Stream.concat(Stream.of(PeerId.SERVER), owners.stream()).toList();
    }
    List<PeerId> before = members;
    members = owners.isEmpty() ? List.of() : able;
    boolean recut = !owners.equals(partition.owners());
    if (recut) {
      former = partition;
      partition = owners.isEmpty() ? Partition.NONE : new Partition(++partitions, owners);
    }
    if (recut || !before.equals(members)) {
      known.forEach((id, worker) -> {
        if (before.contains(id) != members.contains(id) || (recut && members.contains(id))) {
          worker.untold = REPETITIONS;
          sendOrders(id, worker, from, effects);
        }
      });
    }
  }

  private Known get(PeerId worker) {
    return Objects.requireNonNull(known.get(worker));
  }

  /** Records the factor with which the server has accepted a worker's push. */
  void weighed(PeerId sender, double factor) {
    Known worker = known.get(sender);
    if (worker != null) {
      worker.weight = Math.max(Math.abs(factor), FADING_WEIGHT * worker.weight);
    }
  }

  /** Queues a push's receipt for its sender's next orders, unless the sender is gone. */
  void add(Term term, int slices, BitSet lost) {
    Source push = term.source();
    Known worker = known.get(push.sender());
    if (worker == null || worker.incarnation != push.incarnation()) {
      return;
    }
    // A resent slice gets the weight of a later push, so it would escape a staleness discount.
    double share = Math.abs(term.factor()) / worker.weight;
    worker.receipts.add(new Receipt(push.number(), slices, lost, share < DISCOUNTED ? share : 1));
    if (worker.receipts.size() > DirectRounds.KEPT_RECEIPTS) {
      worker.receipts.remove();
    }
    worker.untold = REPETITIONS;
  }

  /** Sends a worker its orders, if it needs any. */
  void beforeAnswer(PeerId to, Header from, Effects effects) {
    Known worker = known.get(to);
    if (worker != null && (members.contains(to) || worker.untold > 0)) {
      worker.untold = Math.max(0, worker.untold - 1);
      sendOrders(to, worker, from, effects);
    }
  }

  private void sendOrders(PeerId to, Known worker, Header from, Effects effects) {
    Partition own = members.contains(to) ? partition : Partition.NONE;
    effects.send(to, wire.share(from, new Orders(own, List.copyOf(worker.receipts))));
  }
}
