package org.estafette.actor.server;

import java.util.HashSet;
import java.util.Set;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.algorithm.PeerId;
import org.estafette.memory.FlatVector;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.PortPlan;
import org.jspecify.annotations.Nullable;

/** Avoids sending whole models for validation over slow links. Used by the actor's thread. */
final class SlowLines {
  private final RunConfig config;
  private final ModelLinks model;
  private final LinkMonitor links;
  private final boolean large;
  private final Set<PeerId> slowAtLast = new HashSet<>();
  private @Nullable FlatVector latest;

  SlowLines(RunConfig config, long parameters, ModelLinks model, LinkMonitor links) {
    this.config = config;
    this.model = model;
    this.links = links;
    this.large = PortPlan.large(Float.BYTES * parameters);
  }

  /** Only a server that weighs by agreement measures its links, which takes a few rounds. */
  private boolean isUnmeasured(RegisteredWorker worker) {
    return !config.withoutServer()
        && config.server().outer().byAgreement()
        && !model.exchangeTimes().ofWorkers().containsKey(worker.id());
  }

  /** Without a server, whole models travel in every round anyway, and no worker has the mean. */
  boolean mayBeSlow(RegisteredWorker worker) {
    return !config.withoutServer()
        && !worker.isBeside()
        && (isUnmeasured(worker) || model.exchangeTimes().isSlowForModels(worker.id()));
  }

  /** Remembers whether the worker's link is slow, which the server forgets when its rounds end. */
  void roundsEnd(RegisteredWorker worker) {
    if (model.exchangeTimes().isSlowForModels(worker.id())) {
      slowAtLast.add(worker.id());
    } else {
      slowAtLast.remove(worker.id());
    }
  }

  /** Whether a whole model might hold up the worker's first exchanges for long. */
  boolean isTooEarly(RegisteredWorker worker) {
    return large && !worker.isBeside() && isUnmeasured(worker);
  }

  /** Whether the worker should be asked about its own copy before it is sent a model. */
  boolean asksForCopy(RegisteredWorker worker) {
    return links.end(worker.id()) != null
        && mayBeSlow(worker)
        && (large || !isUnmeasured(worker) || slowAtLast.contains(worker.id()));
  }

  /** Records the parameters being validated; null for the final ones, for which no copy will do. */
  void validating(@Nullable FlatVector parameters) {
    latest = parameters;
  }

  /**
   * Whether the worker's copy may stand for these parameters. The copy is at most a round older,
   * and lacks what the codec still holds back.
   */
  @SuppressWarnings("ReferenceEquality")
  boolean copyWillDo(RegisteredWorker worker, FlatVector parameters) {
    return parameters == latest && asksForCopy(worker) && model.whyUnused(worker.id()).isEmpty();
  }
}
