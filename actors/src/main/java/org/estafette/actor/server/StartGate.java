package org.estafette.actor.server;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.estafette.actor.control.PauseController;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;

/**
 * Keeps a run paused until {@code workers.await-nodes} nodes have joined, and with {@code
 * gateway.await-machines} the paired machines too. A short run would otherwise be over before a
 * site has added its data. As any pause, a command can end it.
 */
final class StartGate {
  private final PauseController pauses;
  private final int nodes;
  private final String name;
  private long present;
  private boolean awaitsNodes;
  private boolean awaitsMachines;

  StartGate(PauseController pauses, int nodes, boolean machines) {
    this.pauses = pauses;
    this.nodes = nodes;
    this.awaitsNodes = nodes > 1;
    this.awaitsMachines = machines;
    this.name =
        awaitsNodes
            ? "the wait for " + nodes + " nodes (workers.await-nodes)"
            : "the wait for the paired machines (gateway.await-machines)";
    if (awaitsNodes || awaitsMachines) {
      pauses.pause(new ServerMessage.Pause(name, new CompletableFuture<>()), List.of());
    }
  }

  /**
   * A worker has joined.
   *
   * @param node tells the nodes of the workers apart
   */
  void joined(Collection<RegisteredWorker> workers, Function<RegisteredWorker, ?> node) {
    if (!awaitsNodes) {
      return;
    }
    present = workers.stream().map(node).distinct().count();
    if (present >= nodes) {
      awaitsNodes = false;
      open(workers);
    }
  }

  /** The nodes that it lacks, after "waiting for". The gateway names the paired machines. */
  String awaited() {
    return awaitsNodes && pauses.pausedBy(name)
        ? "more nodes to join: the run has "
            + present
            + " of "
            + nodes
            + " (workers.await-nodes); `estafette resume` begins without the others"
        : "";
  }

  void machinesJoined(Collection<RegisteredWorker> workers) {
    awaitsMachines = false;
    open(workers);
  }

  private void open(Collection<RegisteredWorker> workers) {
    if (!awaitsNodes && !awaitsMachines && pauses.pausedBy(name)) {
      pauses.resume(new ServerMessage.Resume("the last node", new CompletableFuture<>()), workers);
    }
  }
}
