package org.estafette.actor.server;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.estafette.actor.control.PauseController;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.notice.Texts;
import org.estafette.training.monitor.WorkGaps;

/**
 * Keeps a run paused until {@code workers.await-nodes} nodes are ready, and with {@code
 * gateway.await-machines} the paired machines too. A short run would otherwise be over before a
 * site has added its data. Like any pause, this one can be ended by a command.
 *
 * <p>A worker is ready once it has asked for the model, because only then do rounds wait for it.
 */
final class StartGate {
  private final PauseController pauses;
  private final WorkerRegistry workers;
  private final ModelSteps model;
  private final WorkGaps gaps;
  private final int nodes;
  private final String name;
  private final Set<RegisteredWorker> ready = new HashSet<>();
  private boolean awaitsMachines;
  private boolean closed;

  StartGate(
      PauseController pauses,
      WorkerRegistry workers,
      ModelSteps model,
      WorkGaps gaps,
      int nodes,
      boolean machines) {
    this.pauses = pauses;
    this.workers = workers;
    this.model = model;
    this.gaps = gaps;
    this.nodes = nodes > 1 ? nodes : 0;
    this.awaitsMachines = machines;
    this.name =
        nodes > 1
            ? "the wait for " + nodes + " nodes (workers.await-nodes)"
            : "the wait for the paired machines (gateway.await-machines)";
    this.closed = nodes > 1 || machines;
    if (closed) {
      pauses.pause(new ServerMessage.Pause(name, new CompletableFuture<>()), List.of());
      model.holdStart(true);
    }
  }

  void ready(PeerId worker, int incarnation) {
    if (closed && workers.holds(worker, incarnation)) {
      ready.add(workers.find(worker));
    }
  }

  void machinesJoined() {
    awaitsMachines = false;
  }

  /** Opens the gate if it can. Call this after each message. */
  void advance() {
    if (!closed) {
      return;
    }
    Collection<List<PeerId>> present = byNode();
    if (pauses.pausedBy(name)) {
      if (awaitsMachines || present.size() < nodes || !unready().isEmpty()) {
        return;
      }
      pauses.resume(
          new ServerMessage.Resume("the last node", new CompletableFuture<>()), workers.all());
    }
    closed = false;
    ready.clear();
    gaps.awaited(present, Math.max(0, nodes - present.size()));
    model.holdStart(false);
  }

  private Collection<List<PeerId>> byNode() {
    return workers.all().stream()
        .collect(
            Collectors.groupingBy(
                RegisteredWorker::endpoint,
                Collectors.mapping(RegisteredWorker::id, Collectors.toList())))
        .values();
  }

  /** The workers that have registered but not yet asked for the model. */
  List<PeerId> unready() {
    return workers.all().stream()
        .filter(w -> closed && !ready.contains(w))
        .map(RegisteredWorker::id)
        .toList();
  }

  /** What the gate lacks, to follow "waiting for". The gateway names missing paired machines. */
  String awaited() {
    if (!closed) {
      return "";
    }
    int present = byNode().size();
    if (present < nodes) {
      return Texts.format(
          "more nodes to join: the run has %s of %s (workers.await-nodes); `estafette resume`"
              + " begins without the others",
          present, nodes);
    }
    return unready().isEmpty()
        ? ""
        : unready().getFirst() + " to ask for the model; `estafette resume` begins without it";
  }
}
