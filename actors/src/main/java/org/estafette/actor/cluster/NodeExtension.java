package org.estafette.actor.cluster;

import akka.actor.typed.javadsl.ActorContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.host.HostInfo;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.worker.TrainingThreads;
import org.estafette.algorithm.PeerId;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.files.FileSource;
import org.estafette.training.run.RunParts;
import org.estafette.training.transport.TensorPort;

/**
 * What an extension does on the nodes of a cluster, where it holds parts of the model on hosts. It
 * is found as a service, and does nothing in a run that does not concern it.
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
   * @param stop ends the run, with that reason
   * @param onRelease takes what has to be done when the node closes
   */
  record Local(
      ActorContext<?> guardian,
      RunParts parts,
      TensorPort port,
      NodeFacts facts,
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

  /** Starts the hosts that the coordinator has itself. */
  default void startHosts(Local local) {}

  /** Starts what serves the run's hosts. */
  default void serve(Serving serving) {}
}
