package org.estafette.actor.server;

import akka.actor.typed.ActorRef;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.channel.Endpoint;
import org.estafette.training.monitor.Newest;
import org.jspecify.annotations.Nullable;

/** The workers that take part in a run, their slots and incarnations. */
public final class WorkerRegistry {
  /** Upper bound on the incarnations that one server assigns to a slot. */
  private static final int PER_GENERATION = 1000;

  private static final int REMEMBERED = 1024;

  private final Map<String, Integer> slots = new HashMap<>();
  private final BitSet taken = new BitSet();
  private final Map<Integer, Integer> incarnations = new HashMap<>();
  private final TreeMap<Integer, RegisteredWorker> live = new TreeMap<>();
  private final WaitingWorkers waiting = new WaitingWorkers();
  private final Set<PeerId> wantingModel = new HashSet<>();
  private final Newest<ActorRef<WorkerMessage>> replaced = new Newest<>(REMEMBERED, actor -> {});
  private final int incarnationOffset;
  private List<String> places = List.of();

  /**
   * A registry that never repeats an incarnation: neither one that was saved, nor one that a server
   * of an earlier generation may have assigned after its last checkpoint.
   *
   * @param saved workers of the checkpoint that the run resumes from
   * @param generation of this server, 1 for the first
   */
  WorkerRegistry(List<WorkerRecord> saved, long generation) {
    incarnationOffset = (int) Math.min(Integer.MAX_VALUE / 2, (generation - 1) * PER_GENERATION);
    saved.forEach(w -> incarnations.put(w.slot(), Math.max(incarnationOffset, w.incarnation())));
  }

  /**
   * Gives a worker its predecessor's slot. A new worker that the run itself started gets the slot
   * matching its number if that is unused, so that process-1 is worker-1. Any other gets the lowest
   * free slot.
   *
   * @param given the slot of a subserver, which does not depend on the key; otherwise null
   */
  RegisteredWorker register(
      String key, @Nullable PeerId given, ActorRef<WorkerMessage> actor, Endpoint endpoint) {
    int slot = given != null ? given.slot() : slots.computeIfAbsent(key, this::takeSlot);
    int incarnation = incarnations.merge(slot, incarnationOffset + 1, (last, first) -> last + 1);
    RegisteredWorker worker =
        new RegisteredWorker(PeerId.worker(slot), key, incarnation, actor, endpoint);
    live.put(slot, worker);
    waiting.registered(worker);
    wantingModel.remove(worker.id());
    return worker;
  }

  /** Tells the worker with this key that another takes its slot, and returns it; null if none. */
  @Nullable RegisteredWorker replace(String key) {
    RegisteredWorker worker = find(key);
    if (worker != null) {
      replace(worker);
    }
    return worker;
  }

  /** Tells a worker, once, that another has its slot. */
  void replace(RegisteredWorker worker) {
    if (!wasReplaced(worker.actor())) {
      bar(worker);
      worker.tell(new WorkerMessage.Replaced());
    }
  }

  /** The worker's actor is not to register again. */
  void bar(RegisteredWorker worker) {
    replaced.add(worker.actor());
  }

  /** A replaced worker's repeated registration must not replace its successor in turn. */
  boolean wasReplaced(ActorRef<WorkerMessage> actor) {
    return replaced.contains(actor);
  }

  /** Keeps the first slots for the nodes with these keys. Call it before any worker registers. */
  void reserve(List<String> keys) {
    places = keys;
    taken.set(0, keys.size());
  }

  private int takeSlot(String key) {
    // The first worker of a node that has several takes the node's place.
    int place = places.indexOf(places.contains(key) ? key : key.replaceFirst("-0$", ""));
    if (place >= 0) {
      return place;
    }
    int wanted = RegisteredWorker.numberInRun(key).orElse(0);
    int slot = taken.get(wanted) ? taken.nextClearBit(0) : wanted;
    taken.set(slot);
    return slot;
  }

  /** Removes that incarnation; null if it is not registered (any more). */
  @Nullable RegisteredWorker remove(PeerId id, int incarnation) {
    return holds(id, incarnation) ? live.remove(id.slot()) : null;
  }

  public boolean holds(PeerId id, int incarnation) {
    RegisteredWorker worker = find(id);
    return worker != null && worker.incarnation() == incarnation;
  }

  public @Nullable RegisteredWorker find(PeerId id) {
    return live.get(id.slot());
  }

  public @Nullable RegisteredWorker find(ActorRef<WorkerMessage> actor) {
    return live.values().stream().filter(w -> w.actor().equals(actor)).findFirst().orElse(null);
  }

  public @Nullable RegisteredWorker find(String key) {
    return live.values().stream().filter(w -> w.key().equals(key)).findFirst().orElse(null);
  }

  /** All workers, ordered by slot. */
  public Collection<RegisteredWorker> all() {
    return live.values();
  }

  /** Whether the worker takes part in rounds. */
  boolean trains(RegisteredWorker worker) {
    return holds(worker.id(), worker.incarnation());
  }

  /** Whether the worker only waits for the model, or is in the code after its script's loop. */
  boolean isExcused(PeerId id) {
    return waiting.find(id) != null && find(id) == null;
  }

  WaitingWorkers waiting() {
    return waiting;
  }

  /** The workers that train, and those whose scripts wait. */
  List<RegisteredWorker> present() {
    return Stream.concat(live.values().stream(), waiting.all().stream()).distinct().toList();
  }

  /** That incarnation, whether it trains or waits; null if it is gone. */
  @Nullable RegisteredWorker findPresent(int slot, int incarnation) {
    RegisteredWorker worker =
        live.containsKey(slot) ? live.get(slot) : waiting.find(new PeerId(slot));
    return worker != null && worker.incarnation() == incarnation ? worker : null;
  }

  /** The workers that train, and those whose scripts are idle. */
  List<RegisteredWorker> evaluators() {
    return Stream.concat(live.values().stream(), waiting.idle().stream()).distinct().toList();
  }

  /** Promises a worker the model for the code after its script's loop. */
  void promiseModel(RegisteredWorker worker) {
    wantingModel.add(worker.id());
  }

  List<RegisteredWorker> wantingModel() {
    return present().stream().filter(w -> wantingModel.contains(w.id())).toList();
  }

  /** Tells the workers that the run is over, except those that still get its final model. */
  void dismiss(String reason) {
    live.values().stream()
        .filter(w -> !wantingModel.contains(w.id()))
        .forEach(w -> w.tell(new WorkerMessage.RunOver(reason)));
  }

  void dismissAll(String reason) {
    present().forEach(w -> w.tell(new WorkerMessage.RunOver(reason)));
  }

  /** Drops the message if the worker is gone. */
  void tell(PeerId id, WorkerMessage message) {
    RegisteredWorker worker = find(id);
    if (worker != null) {
      worker.tell(message);
    }
  }

  void tellAll(WorkerMessage message) {
    live.values().forEach(w -> w.tell(message));
  }

  /** The last incarnation of every slot that was ever assigned. */
  Map<Integer, Integer> incarnations() {
    return incarnations;
  }
}
