package org.estafette.extension.paths;

import akka.actor.typed.javadsl.ActorContext;
import java.util.List;
import org.estafette.actor.cluster.LocalFacts;
import org.estafette.actor.cluster.NodeWork;
import org.estafette.actor.cluster.WorkerRole;
import org.estafette.actor.module.ModuleActor;
import org.estafette.actor.module.ModuleHost;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.cache.Sizes;
import org.estafette.memory.Layout;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.feature.paths.ConfiguredModules;
import org.estafette.training.monitor.NodeHealth.Check;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.wire.Payloads;
import org.jspecify.annotations.Nullable;

/** A node as a module server. It opens no file of the run, and carries only packets. */
final class NodeModules implements NodeWork {
  private final RunConfig config;
  private volatile @Nullable ModuleHost host;

  /**
   * @throws ConfigException if the run has no module servers
   */
  NodeModules(RunConfig config) {
    ConfiguredModules.checkNode(config);
    this.config = config;
  }

  @Override
  public RunConfig config() {
    return config;
  }

  @Override
  public Payloads payloads() {
    return new Payloads(Layout.of("unused", 1), List.of());
  }

  @Override
  public PortPlan portPlan() {
    return PortPlan.holding(1);
  }

  @Override
  public NodeFacts facts(String route) {
    return LocalFacts.ofHost(List.of(), route);
  }

  @Override
  public int start(
      ActorContext<?> context, WorkerRole.Plan plan, long run, TensorPort port, NodeFacts facts) {
    long room = ConfiguredModules.room(config);
    plan.notices().accept(Notice.of(Label.MEMORY, "offers " + Sizes.bytes(room) + " for modules"));
    ModuleHost started =
        ModuleHost.start(
            context.getSystem(),
            port,
            new ModuleHost.Setup(plan.offer().key(), config, facts, room, plan.notices()));
    host = started;
    ModuleActor.spawn(context, started);
    return 1;
  }

  @Override
  public void leave() {
    ModuleHost started = host;
    if (started != null) {
      started.leave();
    }
  }

  @Override
  public String device() {
    return "cpu";
  }

  /** A spare is ready, too. */
  @Override
  public Check model() {
    ModuleHost started = host;
    return new Check("model", started != null, started == null ? "starting" : started.state());
  }

  @Override
  public void end() {}

  @Override
  public void close() {}
}
