package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import java.util.ArrayList;
import java.util.List;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.worker.TrainingThreads;
import org.estafette.actor.worker.WorkerSetup;
import org.estafette.actor.worker.WorkerSpawner;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.monitor.NodeHealth.Check;
import org.estafette.training.run.RunParts;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.wire.Payloads;
import org.slf4j.LoggerFactory;

/** The workers of a node, each of which holds the whole model. */
final class NodeWorkers implements NodeWork {
  private final RunParts parts;
  private final TrainingThreads threads;
  private final int count;
  private final boolean asked;
  private final List<ActorRef<WorkerMessage>> workers = new ArrayList<>();

  /** Has as many workers as the parts were placed for; {@code asked} if they must validate. */
  NodeWorkers(RunParts parts, boolean asked) {
    this(parts, new TrainingThreads(), parts.threads().workers(), asked);
  }

  NodeWorkers(RunParts parts, TrainingThreads threads, int count, boolean asked) {
    this.asked = asked;
    this.parts = parts;
    this.threads = threads;
    this.count = count;
  }

  @Override
  public RunConfig config() {
    return parts.config();
  }

  @Override
  public Payloads payloads() {
    return parts.exchange().payloads();
  }

  @Override
  public PortPlan portPlan() {
    return parts.exchange().port(count, 0).plus(asked ? 1 : 0); // For the validated model.
  }

  @Override
  public NodeFacts facts(String route) {
    return LocalFacts.of(parts, route, parts.feed().ownData());
  }

  @Override
  public int start(
      ActorContext<?> context, WorkerRole.Plan plan, long run, TensorPort port, NodeFacts facts) {
    // Also if the run does not ask: a standby that takes over may. A node has room for one scorer.
    boolean validates = parts.engine().scores() && !parts.engine().runsPrograms();
    for (int i = 0; i < count; i++) {
      String key = count == 1 ? plan.offer().key() : plan.offer().key() + "-" + i;
      WorkerSetup worker =
          new WorkerSetup(
              key,
              plan.offer().firstIndex() + i,
              run,
              parts,
              port,
              threads,
              validates && i == 0 ? facts.validating() : facts,
              plan.offer().listener());
      workers.add(WorkerSpawner.spawn(context, NodeExtension.placed(worker, false)));
    }
    return count
        + Extensions.all(NodeExtension.class).stream()
            .mapToInt(
                e -> e.besideWorkers(context, plan, run, parts, port, facts, List.copyOf(workers)))
            .sum();
  }

  @Override
  public void leave() {
    workers.forEach(w -> w.tell(new WorkerMessage.Stop()));
  }

  @Override
  public String device() {
    return parts.overview().facts().getOrDefault("device", "open");
  }

  @Override
  public Check model() {
    String model = parts.overview().facts().getOrDefault("model", "open");
    int loaded = threads.loaded();
    return new Check(
        "model",
        loaded >= count,
        loaded >= count ? model : model + "; loaded by " + loaded + " of " + count + " workers");
  }

  @Override
  public void end() {
    end(threads);
  }

  /** Must come before the port is closed, whose vectors the threads use. */
  static void end(TrainingThreads threads) {
    if (!threads.end(20)) {
      LoggerFactory.getLogger(Node.class).warn("a training thread did not end in 20 s");
    }
  }

  @Override
  public void close() {
    parts.close();
  }
}
