package org.estafette.algorithm.peer;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/** Knows which workers hold the model of a run without a server, and whose work others have. */
final class ModelHolders {
  private static final long NOTHING = -1;

  private enum Stay {
    STAYS,
    FINISHES_ROUND,
    READY_TO_GO
  }

  private static final class Holder {
    Stay stay = Stay.STAYS;

    /** Its messages with a higher sequence number hold all its counted rounds. */
    long counted = NOTHING;

    /** The same for all that it has, including the work of those who left before it. */
    long complete;

    /** Its newest message that a worker who stays has averaged. */
    long passedOn;

    /** Who has averaged that message. */
    @Nullable Holder heir;

    /** Whether it may have averaged a leaver's last round after it sent its own last model. */
    boolean hasInherited;
  }

  private final Map<PeerId, Holder> holders = new TreeMap<>();

  /** They have left in good order, and a neighbour may yet report their last message. */
  private final Map<PeerId, Holder> departed = new TreeMap<>();

  private final Set<PeerId> lost = new TreeSet<>();

  /** The worker has the model. */
  void add(PeerId worker) {
    Holder former = departed.remove(worker);
    if (former != null && former.passedOn <= former.counted) {
      lost.add(worker);
    }
    holders.putIfAbsent(worker, new Holder());
  }

  Set<PeerId> all() {
    return holders.keySet();
  }

  /** Whether a worker who stays has received all rounds of this one that are counted. */
  boolean passedOn(PeerId worker) {
    Holder holder = holders.get(worker);
    return holder == null || (holder.passedOn > holder.counted && !holder.hasInherited);
  }

  /** Whether there are holders, and all of them are leaving. */
  boolean allLeave() {
    return !holders.isEmpty() && holders.values().stream().noneMatch(h -> h.stay == Stay.STAYS);
  }

  boolean allReadyToGo() {
    return allLeave() && holders.values().stream().allMatch(h -> h.stay == Stay.READY_TO_GO);
  }

  void finished(Decision.Mixed round, RoundReceipt receipt) {
    add(round.worker());
    Holder reporter = Objects.requireNonNull(holders.get(round.worker()));
    reporter.counted = Math.max(reporter.counted, receipt.sequence());
    reporter.hasInherited = false;
    if (reporter.stay != Stay.STAYS) {
      return;
    }
    Map<Integer, Long> averaged = receipt.averaged();
    averaged.forEach((slot, sequence) -> {
      if (slot < 0) {
        return;
      }
      PeerId id = new PeerId(slot);
      Holder sender = holders.containsKey(id) ? holders.get(id) : departed.get(id);
      if (sender != null && sequence > sender.passedOn) {
        sender.passedOn = sequence;
        sender.heir = reporter;
        reporter.hasInherited |= departed.containsKey(id);
      }
    });
    if (averaged.isEmpty() && round.fresh() > 0) {
      // Some methods of users do not say whose messages they have used.
      holders.values().stream()
          .filter(h -> h.stay == Stay.READY_TO_GO)
          .forEach(h -> h.passedOn = Long.MAX_VALUE);
    }
  }

  void leaving(PeerId worker, boolean idle, long sequence) {
    add(worker);
    Holder holder = Objects.requireNonNull(holders.get(worker));
    holder.stay = idle ? Stay.READY_TO_GO : Stay.FINISHES_ROUND;
    holder.complete = sequence;
  }

  List<PeerId> leaving() {
    return select(holders, h -> h.stay != Stay.STAYS);
  }

  List<PeerId> readyToGo() {
    return select(holders, h -> h.stay == Stay.READY_TO_GO);
  }

  /** Those who are leaving, and whose work a worker who stays has received. */
  List<PeerId> relieved() {
    return allLeave()
        ? List.of()
        : select(
            holders,
            h -> h.stay == Stay.READY_TO_GO && (h.counted == NOTHING || h.passedOn > h.complete));
  }

  void remove(PeerId worker, boolean orderly) {
    Holder holder = holders.remove(worker);
    if (holder == null) {
      return;
    }
    // Otherwise two slow neighbours could each be left out because the other has its last round.
    holders.values().stream().filter(h -> h.heir == holder).forEach(h -> h.passedOn = 0);
    if (holder.heir != null) {
      holder.heir.hasInherited = true;
    }
    if (orderly && holder.passedOn <= holder.counted) {
      departed.put(worker, holder);
    } else if (!orderly && holder.counted != NOTHING) {
      lost.add(worker); // The neighbour that had its last round may have died with it.
    }
  }

  /** The workers whose last rounds may be missing from the mean of these workers' models. */
  Set<PeerId> missingFrom(Set<PeerId> averaged) {
    Set<PeerId> all = new TreeSet<>(select(holders, h -> h.counted != NOTHING));
    all.addAll(select(departed, h -> h.passedOn <= h.counted));
    all.removeAll(averaged);
    all.addAll(lost);
    return all;
  }

  private static List<PeerId> select(Map<PeerId, Holder> from, Predicate<Holder> which) {
    return from.entrySet().stream()
        .filter(e -> which.test(e.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Begins anew, without workers. */
  void restore(PeerProgress progress) {
    holders.clear();
    departed.clear();
    lost.clear();
    lost.addAll(progress.lost());
  }
}
