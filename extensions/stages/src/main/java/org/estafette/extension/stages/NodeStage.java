package org.estafette.extension.stages;

import akka.actor.typed.javadsl.ActorContext;
import java.util.List;
import org.estafette.actor.cluster.LocalFacts;
import org.estafette.actor.cluster.NodeWork;
import org.estafette.actor.cluster.WorkerRole;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.stage.StageActor;
import org.estafette.actor.stage.StageSetup;
import org.estafette.actor.stage.StageThreads;
import org.estafette.memory.Layout;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.feature.stages.StageParts;
import org.estafette.training.monitor.NodeHealth.Check;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.wire.Payloads;

/** The work of a node that is one stage of a chain. */
final class NodeStage implements NodeWork {
  private final StageParts parts;
  private final StageThreads threads = new StageThreads();
  private Runnable leave = () -> {};

  NodeStage(StageParts parts) {
    this.parts = parts;
  }

  static NodeFacts factsOf(StageParts parts, String route) {
    return LocalFacts.ofHost(
        parts.device().equals("cpu") ? List.of() : List.of(parts.device()), route);
  }

  @Override
  public RunConfig config() {
    return parts.config();
  }

  /** A stage neither pushes nor gets the model: all that it exchanges are packets. */
  @Override
  public Payloads payloads() {
    return new Payloads(Layout.of("none", 1), List.of());
  }

  @Override
  public PortPlan portPlan() {
    return PortPlan.holding(1);
  }

  @Override
  public NodeFacts facts(String route) {
    return factsOf(parts, route);
  }

  @Override
  public int start(
      ActorContext<?> context, WorkerRole.Plan plan, long run, TensorPort port, NodeFacts facts) {
    var offer = plan.offer();
    var setup =
        new StageSetup(offer.key(), facts, parts, port, threads, plan.notices(), offer.listener());
    leave = StageActor.spawn(context, setup);
    return 1;
  }

  @Override
  public void leave() {
    leave.run();
  }

  @Override
  public String device() {
    return parts.device();
  }

  @Override
  public String ability() {
    return "this machine can be a stage";
  }

  @Override
  public Check model() {
    boolean loading = threads.loading();
    return new Check("model", !loading, loading ? "a stage that loads its layers" : "a stage");
  }

  @Override
  public void end() {
    threads.end();
  }

  @Override
  public void close() {
    parts.close();
  }
}
