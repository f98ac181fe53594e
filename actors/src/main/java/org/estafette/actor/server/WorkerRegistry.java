package org.estafette.actor.server;

import akka.actor.typed.ActorRef;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.channel.Endpoint;
import org.jspecify.annotations.Nullable;

/** The workers that take part in a run, their slots and incarnations. */
final class WorkerRegistry {
  /** Upper bound on the incarnations that one server assigns to a slot. */
  private static final int PER_EPOCH = 1000;

  /** Keys of workers in this process, and in processes of their own. */
  private static final Pattern STARTED = Pattern.compile("(?:local|process)-(\\d{1,5})");

  private final Map<String, Integer> slots = new HashMap<>();
  private final Map<Integer, Integer> incarnations = new HashMap<>();
  private final TreeMap<Integer, RegisteredWorker> live = new TreeMap<>();
  private final int incarnationOffset;

  /**
   * A registry that never repeats an incarnation: neither one that was saved, nor one that a server
   * of an earlier epoch may have assigned after its last checkpoint.
   *
   * @param saved workers of the checkpoint that the run resumes from
   * @param epoch of this server, 1 for the first
   */
  WorkerRegistry(List<WorkerRecord> saved, long epoch) {
    incarnationOffset = (int) Math.min(Integer.MAX_VALUE / 2, (epoch - 1) * PER_EPOCH);
    saved.forEach(w -> incarnations.put(w.slot(), Math.max(incarnationOffset, w.incarnation())));
  }

  /**
   * Gives a worker its predecessor's slot. A new worker that the run itself started gets the slot
   * matching its number if that is unused, so that process-1 is worker-1. Any other gets the lowest
   * free slot.
   */
  RegisteredWorker register(String key, ActorRef<WorkerMessage> actor, Endpoint endpoint) {
    int slot = slots.computeIfAbsent(key, this::freeSlot);
    int incarnation = incarnations.merge(slot, incarnationOffset + 1, (last, first) -> last + 1);
    RegisteredWorker worker =
        new RegisteredWorker(PeerId.worker(slot), key, incarnation, actor, endpoint);
    live.put(slot, worker);
    return worker;
  }

  private int freeSlot(String key) {
    Matcher started = STARTED.matcher(key);
    if (started.matches() && !slots.containsValue(Integer.valueOf(started.group(1)))) {
      return Integer.parseInt(started.group(1));
    }
    int slot = 0;
    while (slots.containsValue(slot)) {
      slot++;
    }
    return slot;
  }

  /** Removes that incarnation; null if it is not registered (any more). */
  @Nullable RegisteredWorker remove(PeerId id, int incarnation) {
    return holds(id, incarnation) ? live.remove(id.slot()) : null;
  }

  boolean holds(PeerId id, int incarnation) {
    RegisteredWorker worker = find(id);
    return worker != null && worker.incarnation() == incarnation;
  }

  @Nullable RegisteredWorker find(PeerId id) {
    return live.get(id.slot());
  }

  @Nullable RegisteredWorker find(ActorRef<WorkerMessage> actor) {
    return live.values().stream().filter(w -> w.actor().equals(actor)).findFirst().orElse(null);
  }

  @Nullable RegisteredWorker find(String key) {
    return live.values().stream().filter(w -> w.key().equals(key)).findFirst().orElse(null);
  }

  /** All workers, ordered by slot. */
  Collection<RegisteredWorker> all() {
    return live.values();
  }

  /** Tells all workers that the run is over. */
  void dismiss(String reason) {
    tellAll(new WorkerMessage.RunOver(reason));
  }

  void tellAll(WorkerMessage message) {
    live.values().forEach(w -> w.actor().tell(message));
  }

  /** The last incarnation of every slot that was ever assigned. */
  Map<Integer, Integer> incarnations() {
    return incarnations;
  }
}
