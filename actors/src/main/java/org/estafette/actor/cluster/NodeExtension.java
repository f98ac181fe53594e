package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.host.HostInfo;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.worker.TrainingThreads;
import org.estafette.actor.worker.WorkerSetup;
import org.estafette.algorithm.PeerId;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.files.FileSource;
import org.estafette.training.run.RunParts;
import org.estafette.training.transport.TensorPort;

/**
 * What an extension does on the nodes of a cluster, beside their workers or in their place. It is
 * found as a service, and does nothing in a run that does not concern it.
 */
public interface NodeExtension {
  /**
   * A node that joins.
   *
   * @param config the run's, with the node's own settings
   * @param source the run's files
   * @param ownDriver whether the node runs a media driver, which takes memory
   */
  record Joining(
      RunDescription run,
      WorkerRole.Plan plan,
      RunConfig config,
      FileSource source,
      boolean ownDriver) {}

  /**
   * The coordinator's JVM, if it has the run's own workers.
   *
   * @param guardian watches the actors that take the place of workers
   * @param watch takes an actor that serves workers, and what it is; its failure ends the run
   * @param stop ends the run, with that reason
   * @param onRelease takes what has to be done when the node closes
   */
  record Local(
      ActorContext<?> guardian,
      long run,
      RunParts parts,
      TensorPort port,
      NodeFacts facts,
      BiConsumer<ActorRef<?>, String> watch,
      Consumer<String> stop,
      Consumer<Runnable> onRelease) {}

  /**
   * The node that has the run's actor.
   *
   * @param hostsOfWorkers takes the hosts that compute for a worker, in their order, so that
   *     injected faults find them; thread-safe
   * @param threads keeps track of the threads of workers that live here
   * @param stop ends the run, with that reason
   */
  record Serving(
      ActorContext<?> guardian,
      long run,
      RunParts parts,
      TensorPort port,
      Hosts hosts,
      Map<PeerId, List<HostInfo>> hostsOfWorkers,
      TrainingThreads threads,
      EventLog log,
      Consumer<String> stop) {}

  /** What the node does in place of workers; empty if it is to try them. */
  default Optional<NodeWork> insteadOfWorkers(Joining node) {
    return Optional.empty();
  }

  /** What the node can still do after its workers were refused; empty if the refusal stands. */
  default Optional<NodeWork> afterRefusal(Joining node, ConfigException refusal) {
    return Optional.empty();
  }

  default void startHosts(Local local) {}

  default void serve(Serving serving) {}

  /** Gives a worker another server than the run's; {@code local} means in the coordinator's JVM. */
  default WorkerSetup place(WorkerSetup worker, boolean local) {
    return worker;
  }

  /** The worker as all extensions have placed it. */
  static WorkerSetup placed(WorkerSetup worker, boolean local) {
    WorkerSetup placed = worker;
    for (NodeExtension extension : Extensions.all(NodeExtension.class)) {
      placed = extension.place(placed, local);
    }
    return placed;
  }

  /**
   * Starts what serves the workers of a node that has joined.
   *
   * @return how many actors the guardian watches for that
   */
  default int besideWorkers(
      ActorContext<?> guardian,
      WorkerRole.Plan plan,
      long run,
      RunParts parts,
      TensorPort port,
      NodeFacts facts,
      List<ActorRef<WorkerMessage>> workers) {
    return 0;
  }
}
