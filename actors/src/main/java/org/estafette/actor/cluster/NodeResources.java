package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.estafette.actor.chaos.RemotingCut;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.fault.NodeFaults;
import org.estafette.training.files.FileSource;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/** What a node's roles have opened for a run. */
record NodeResources(long run, NodeWork work, TensorPort port) implements AutoCloseable {
  /**
   * Opens what a joining member needs, using the coordinator's configuration.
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
      FileSource files,
      Consumer<String> lost) {
    plan.joined().checkHealed(run);
    MemberRoute.Found route = new MemberRoute(system, run, plan.access().route()).find(own);
    plan.notices().accept(Notice.of(Label.ROUTE, route.text()));
    NodeWork work = JoinedParts.work(run, plan, files, !run.server().onThisMachine());
    return withPort(
        run.run(),
        plan,
        work,
        (name, faults) -> {
          if (faults != null) {
            RemotingCut.prepare(system, faults);
          }
          return new TensorPort(
              route.channel(run, plan.overrides(), name),
              own.network().channel().advertise(),
              faults,
              work.payloads(),
              work.portPlan(),
              why -> lost.accept("the tensor channel ended: " + why));
        });
  }

  /** Opens the port for a node's work, and closes the work if that fails. */
  static NodeResources withPort(
      long run,
      WorkerRole.Plan plan,
      NodeWork work,
      BiFunction<String, @Nullable NodeFaults, TensorPort> ports) {
    try {
      String key = plan.offer().key();
      String name = "node-" + key;
      RunConfig config = work.config();
      NodeFaults faults = config.faults().enabled() ? new NodeFaults(name) : null;
      plan.joined().faults(run, faults);
      TensorPort port = ports.apply(name, faults);
      try {
        port.history().begin(config, run, key, null);
      } catch (RuntimeException e) {
        port.close();
        throw e;
      }
      return new NodeResources(run, work, port);
    } catch (RuntimeException e) {
      work.close();
      throw e;
    }
  }

  @Override
  public void close() {
    work.end();
    port.close();
    work.close();
  }
}
