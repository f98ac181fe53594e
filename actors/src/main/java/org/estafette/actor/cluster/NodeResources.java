package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import java.util.function.Consumer;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.fault.NodeFaults;
import org.estafette.actor.files.FileSource;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.run.TrainingParts;
import org.estafette.actor.transport.TensorPort;
import org.estafette.actor.worker.TrainingThreads;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * What a node's roles have opened for a run, and its workers share.
 *
 * @param workers number of workers on this node
 */
record NodeResources(
    long run, TrainingParts training, TensorPort port, TrainingThreads threads, int workers) {
  /**
   * Opens what a joining node needs, using the coordinator's configuration.
   *
   * @param own this node's local configuration
   * @param files as for {@link JoinedParts#open}
   * @param lost called if the tensor channel fails
   * @throws RouteChange if the node is to be a guest
   */
  static NodeResources open(
      ActorSystem<?> system,
      RunDescription run,
      WorkerRole.Plan plan,
      RunConfig own,
      @Nullable FileSource files,
      TrainingThreads threads,
      Consumer<String> lost) {
    MemberRoute.Found route = MemberRoute.find(system, run, plan.route(), own);
    plan.notices().accept("  route     " + route.text());
    TrainingParts parts = JoinedParts.open(run, plan, files, !run.server().onThisMachine());
    try {
      RunConfig config = parts.config();
      int workers = parts.threads().workers();
      String name = "node-" + plan.key();
      TensorPort port =
          new TensorPort(
              route.channel(run, plan.overrides(), name),
              own.channel().advertise(),
              config.faults().enabled() ? new NodeFaults(name) : null,
              parts.codecs().payloads(),
              parts.servers().port(workers, 0),
              why -> lost.accept("the tensor channel ended: " + why));
      try {
        port.history().begin(config, run.run(), plan.key(), null);
      } catch (RuntimeException e) {
        port.close();
        throw e;
      }
      return new NodeResources(run.run(), parts, port, threads, workers);
    } catch (RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  /** Must come before the port is closed, whose vectors the threads use. */
  static void end(TrainingThreads threads) {
    if (!threads.end(20)) {
      LoggerFactory.getLogger(Node.class).warn("a training thread did not end in 20 s");
    }
  }
}
