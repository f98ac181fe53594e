package org.estafette.algorithm.privacy.masks;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.KeyMessage.Topic;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.server.ForwardingServer;
import org.estafette.algorithm.server.Server;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;

/**
 * Secure aggregation (after Bonawitz et al., CCS 2017) around a server of synchronous rounds, which
 * learns the mean of a round's pushes, but no individual push.
 *
 * <pre>{@code
 * yᵢ = round(Δᵢ) + own maskᵢ + Σ_{j > i} maskᵢⱼ − Σ_{j < i} maskᵢⱼ    modulo 2²⁴
 * }</pre>
 *
 * <p>The masks of two workers cancel in the sum. Once all remaining workers have pushed, they
 * reveal the seeds of their own masks and of those shared with workers that dropped out. The inner
 * server then receives the mean as every worker's push.
 *
 * <p>Seeds are asked for once per round, so the server never learns both a worker's own seed and
 * those that others share with it. Unlike in the paper, seeds are not secret-shared: if a worker
 * that was asked leaves without answering, the sum is lost. The round then counts with a mean of
 * zero instead of being repeated. The answer may still arrive, and the same pushes without that
 * worker's would then uncover it. Workers trust the server about who dropped out.
 *
 * <p>Secret shares would take two more exchanges between all workers in every round.
 */
public final class MaskingServer extends ForwardingServer {
  private final Masks masks;
  private final Map<Integer, byte[]> publicKeys = new HashMap<>();

  /** The workers assigned to the current round. */
  private final SortedSet<Integer> participants = new TreeSet<>();

  private final SortedMap<Integer, PseudoGradient> pushes = new TreeMap<>();
  private final SortedSet<Integer> gone = new TreeSet<>();
  private final Map<Integer, SortedMap<Integer, byte[]>> seeds = new HashMap<>();

  /** Workers whose seeds the server waits for; empty while it waits for pushes. */
  private SortedSet<Integer> asked = new TreeSet<>();

  /**
   * Joins and departures since the seeds were asked for. They wait, because the inner server must
   * count the pushes that are in the sum.
   */
  private final List<Event> postponed = new ArrayList<>();

  /** Identifies the current round: generation, version, and a round number that is never reused. */
  private Header round = new Header(0, PeerId.SERVER, 0, 0, 0, -1, 0);

  private long seedRequests;

  /**
   * Wraps a server whose rule averages the pushes of a round equally.
   *
   * @param range largest magnitude of an element; must match the workers'
   */
  public MaskingServer(Server server, double range) {
    super(server);
    this.masks = new Masks(range);
  }

  @Override
  public void on(Event event, Effects effects) {
    AssignmentTracker tracker = new AssignmentTracker(effects);
    switch (event) {
      case Event.Received e -> received(e, tracker);
      case Event.PeersChanged e -> {
        for (int slot : participants) {
          if (!e.view().live().contains(PeerId.worker(slot))) {
            gone.add(slot);
          }
        }
        membersChanged(event, tracker);
      }
      default -> super.on(event, tracker);
    }
    advance(event.at(), tracker);
    if (asked.isEmpty() && !postponed.isEmpty()) {
      List<Event> due = List.copyOf(postponed);
      postponed.clear();
      due.forEach(e -> on(e, effects));
    }
  }

  private void membersChanged(Event event, AssignmentTracker tracker) {
    if (asked.isEmpty()) {
      super.on(event, tracker);
    } else {
      postponed.add(event);
    }
  }

  private void received(Event.Received e, AssignmentTracker tracker) {
    switch (e.message()) {
      case KeyMessage m -> {
        int slot = m.header().sender().slot();
        if (m.topic() == Topic.PUBLIC_KEY && m.values().containsKey(slot)) {
          publicKeys.put(slot, m.values().get(slot));
        } else if (m.topic() == Topic.SEEDS
            && m.header().generation() == round.generation()
            && m.header().sequence() == seedRequests) {
          seeds.put(slot, m.values());
        }
      }
      case Pull pull when !publicKeys.containsKey(pull.header().sender().slot()) ->
          tracker.decided(
              new Decision.Refused(
                  pull.header(),
                  Refusal.UNKNOWN_WORKER,
                  "no public key (expected one: secure aggregation is on)"));
      case Pull pull -> {
        int slot = pull.header().sender().slot();
        if (participants.contains(slot)) {
          gone.add(slot); // It restarted, or its round diverged.
        }
        membersChanged(e, tracker);
      }
      case PseudoGradient push -> pushed(push, e.at(), tracker);
      case MergedPush merged -> merged.members().forEach(push -> pushed(push, e.at(), tracker));
      case Update other -> super.on(e, tracker);
    }
  }

  private void pushed(PseudoGradient push, double at, AssignmentTracker tracker) {
    Header h = push.header();
    int slot = h.sender().slot();
    if (h.generation() == round.generation()
        && h.version() == round.version()
        && participants.contains(slot)
        && !gone.contains(slot)
        && !pushes.containsKey(slot)
        && push.outline() == null) {
      pushes.put(slot, push);
    } else {
      // The push is late, repeated or without values. The inner server must never see a masked
      // push.
      push.discard();
      super.on(new Event.Rejected(h, Refusal.ROUND_OVER, at), tracker);
    }
  }

  /** Records which workers are assigned a round. */
  private final class AssignmentTracker extends ForwardingEffects {
    final SortedSet<Integer> assigned = new TreeSet<>();
    Header latest = round;

    AssignmentTracker(Effects to) {
      super(to);
    }

    @Override
    public void send(PeerId to, Message message) {
      if (message instanceof GlobalModel model && model.assignment() != null) {
        assigned.add(to.slot());
        latest = model.header();
      }
      super.send(to, message);
    }
  }

  /** Advances the round until it has to wait for workers. */
  private void advance(double at, AssignmentTracker tracker) {
    do {
      announce(tracker);
    } while (trySum(at, tracker));
  }

  private void announce(AssignmentTracker tracker) {
    if (tracker.assigned.isEmpty()) {
      return;
    }
    Header h = tracker.latest;
    if (gone.containsAll(participants)
        || h.version() != round.version()
        || h.generation() != round.generation()) {
      clear();
      participants.addAll(tracker.assigned);
      round =
          new Header(
              h.run(),
              PeerId.SERVER,
              0,
              h.sequence(),
              h.generation(),
              h.version(),
              round.round() + 1);
    }
    SortedMap<Integer, byte[]> keys = new TreeMap<>();
    participants.forEach(slot -> keys.put(slot, publicKeys.get(slot)));
    for (int slot : tracker.assigned) {
      tracker.send(PeerId.worker(slot), new KeyMessage(round, Topic.PARTICIPANTS, keys));
    }
    tracker.assigned.clear();
  }

  /** Tries to complete the sum; returns whether the inner server received any events. */
  private boolean trySum(double at, AssignmentTracker tracker) {
    if (!asked.isEmpty()) {
      return tryUnmask(at, tracker);
    }
    SortedSet<Integer> present = new TreeSet<>(participants);
    present.removeAll(gone);
    if (pushes.isEmpty() || !pushes.keySet().containsAll(present)) {
      return false;
    }
    if (present.size() < MaskingWorker.MIN_PARTICIPANTS) {
      refuse(present, at, tracker);
      return !present.isEmpty();
    }
    ask(present, tracker);
    return false;
  }

  private void ask(SortedSet<Integer> present, Effects effects) {
    asked = present;
    seeds.clear();
    seedRequests++;
    SortedMap<Integer, byte[]> names = new TreeMap<>();
    present.forEach(slot -> names.put(slot, new byte[0]));
    Header h = aboutSeeds(PeerId.SERVER, 0, seedRequests);
    present.forEach(
        slot -> effects.send(PeerId.worker(slot), new KeyMessage(h, Topic.PRESENT, names)));
  }

  private Header aboutSeeds(PeerId sender, int incarnation, long sequence) {
    return new Header(
        round.run(),
        sender,
        incarnation,
        sequence,
        round.generation(),
        round.version(),
        round.round());
  }

  /** Ends the round if all seeds have arrived, or if some never will. */
  private boolean tryUnmask(double at, AssignmentTracker tracker) {
    if (seeds.keySet().containsAll(asked)) {
      submitMean(mean(asked, tracker), asked, at, tracker);
      return true;
    }
    for (int slot : asked) {
      if (gone.contains(slot) && !seeds.containsKey(slot)) {
        tracker.decided(
            new Decision.Refused(
                aboutSeeds(PeerId.worker(slot), push(slot).header().incarnation(), 0),
                Refusal.ROUND_OVER,
                "it left before it sent its seeds, so all pushes of the round count as zero"));
        Lease zero = tracker.lease();
        zero.vector().fill(0);
        submitMean(zero, asked, at, tracker);
        return true;
      }
    }
    return false;
  }

  /** Refuses the pushes and repeats the round: with so few workers, the sum would reveal a push. */
  private void refuse(SortedSet<Integer> present, double at, AssignmentTracker tracker) {
    List<Header> all = present.stream().map(slot -> push(slot).header()).toList();
    clear();
    for (Header header : all) {
      super.on(new Event.Rejected(header, Refusal.ROUND_OVER, at), tracker);
    }
  }

  private Lease mean(SortedSet<Integer> present, Effects effects) {
    Lease lease = effects.lease();
    FlatVector sum = lease.vector();
    sum.fill(0);
    for (int slot : present) {
      masks.add(sum, push(slot).delta().vector());
      SortedMap<Integer, byte[]> revealed = Objects.requireNonNull(seeds.get(slot));
      revealed.forEach((other, seed) -> masks.mask(sum, seed, other != slot && slot > other));
    }
    masks.decode(sum, participants.size(), present.size());
    return lease;
  }

  /** Gives the inner server the mean as the push of each worker that is in it. */
  private void submitMean(
      Lease mean, SortedSet<Integer> present, double at, AssignmentTracker tracker) {
    List<PseudoGradient> unmasked = new ArrayList<>();
    for (int slot : present) {
      PseudoGradient push = push(slot);
      unmasked.add(new PseudoGradient(push.header(), mean.retain(), push.report()));
    }
    mean.close();
    clear();
    for (PseudoGradient push : unmasked) {
      super.on(new Event.Received(push, at), tracker);
    }
  }

  private PseudoGradient push(int slot) {
    return Objects.requireNonNull(pushes.get(slot));
  }

  private void clear() {
    pushes.values().forEach(PseudoGradient::discard);
    pushes.clear();
    participants.clear();
    gone.clear();
    seeds.clear();
    asked = new TreeSet<>();
  }

  @Override
  public boolean atRest() {
    return pushes.isEmpty() && super.atRest();
  }

  @Override
  public void close() {
    clear();
    super.close();
  }
}
