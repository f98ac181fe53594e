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

/** The workers that exchange directly, the owners among them, and what each has to be told. */
final class DirectGroup {

  /** Every member has a stream to each owner, and more owners would spare their lines little. */
  private static final int MOST_OWNERS = 32;

  /** The answers before which a worker that has left the group still gets its orders. */
  private static final int REPETITIONS = 2;

  /** A push with less than this share of its worker's usual weight has been discounted as stale. */
  private static final double DISCOUNTED = 0.5;

  /**
   * The least share of the usual weight that is left after a push, so that it can follow a growing
   * crowd.
   */
  private static final double FADING_WEIGHT = 0.9;

  /** A worker that is a member, or has been. */
  private static final class Known {
    final Deque<Receipt> receipts = new ArrayDeque<>();
    int incarnation;

    /** Whether it has pushed since it last fetched parameters as a newcomer. */
    boolean caughtUp;

    boolean hasOwned;

    /** The last exchange whose sums it gets, unless it pushes before. */
    long getsUntil;

    int untold;

    /** The usual weight of its pushes, without the discount of stale ones. */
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
   * Those who get the sums of that exchange. A line that cannot keep up with them must not be
   * flooded.
   */
  List<PeerId> receivers(long exchange) {
    return members.stream().filter(member -> exchange <= get(member).getsUntil).toList();
  }

  /** The partition of that number, unless it is older than the one before the present. */
  @Nullable Partition numbered(long number) {
    return Stream.of(partition, former)
        .filter(one -> one.number() == number && !one.owners().isEmpty())
        .findFirst()
        .orElse(null);
  }

  /** Records a message of a worker that can take part. */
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
   * Records that a worker is sent much at once. Its next push will be late, and so would its sums,
   * so a newcomer becomes no owner before that push. {@link DirectPlan} judges former owners.
   */
  void fetches(PeerId worker, long exchanges) {
    if (known.containsKey(worker)) {
      get(worker).getsUntil = exchanges + DirectRounds.KEPT_EXCHANGES - DirectRounds.MOST_WAIT;
      get(worker).caughtUp &= get(worker).hasOwned;
    }
  }

  /** Forgets all but these. */
  void retain(Set<PeerId> live) {
    known.keySet().stream().filter(worker -> !live.contains(worker)).toList().forEach(this::forget);
  }

  private void forget(PeerId worker) {
    known.remove(worker);
    plan.forget(worker);
  }

  /**
   * Makes these the members, if they are enough, and tells those for whom that changes anything. A
   * newcomer owns nothing until it has caught up, so that nobody waits while it fetches the model.
   */
  void regroup(List<PeerId> able, double now, Header from, Effects effects) {
    boolean begun = able.stream().anyMatch(worker -> get(worker).caughtUp);
    // One that is late for a run's first round is awaited as any owner is.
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
    // The server owns a slice too, which spares the members a part of both phases.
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

  /** Keeps a receipt for the next orders, unless the sender of that push is gone. */
  void add(Term term, int slices, BitSet lost) {
    Source push = term.source();
    Known worker = known.get(push.sender());
    if (worker == null || worker.incarnation != push.incarnation()) {
      return;
    }
    // What is taken back gets the weight of a later push, and so would escape a discount.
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
    effects.send(
        to,
        wire.share(
            from,
            new Orders(
                members.contains(to) ? partition : Partition.NONE, List.copyOf(worker.receipts))));
  }
}
