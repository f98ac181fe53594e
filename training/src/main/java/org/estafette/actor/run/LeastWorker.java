package org.estafette.actor.run;

import org.estafette.actor.config.ModelSection;
import org.estafette.actor.engine.Engine;
import org.estafette.actor.exchange.Exchange;
import org.estafette.actor.memory.LeastMemory;
import org.estafette.actor.memory.MemoryPlan;
import org.estafette.actor.memory.WorkerNeed;
import org.estafette.actor.model.ConfiguredModel;
import org.estafette.actor.model.RunSize;
import org.estafette.actor.plan.RunPlan;
import org.estafette.memory.Footprint;
import org.jspecify.annotations.Nullable;

/** What one worker needs with every saving. It is only found out if a node asks. Thread-safe. */
final class LeastWorker {
  private final RunInputs inputs;
  private final RunPlan plan;
  private final ConfiguredModel model;
  private final Exchange exchange;
  private @Nullable WorkerNeed need;

  LeastWorker(RunInputs inputs, RunPlan plan, ConfiguredModel model, Exchange exchange) {
    this.inputs = inputs;
    this.plan = plan;
    this.model = model;
    this.exchange = exchange;
  }

  /** On a machine like this one. */
  synchronized WorkerNeed need() {
    if (need == null) {
      need = count();
    }
    return need;
  }

  /** On any machine. */
  LeastMemory forNodes() {
    return LeastMemory.of(need(), inputs.devices().gpus(1).isEmpty());
  }

  private WorkerNeed count() {
    ModelSection keys = plan.config().model();
    RunSize size = RunSize.of(keys, 1).withBatch(1);
    RunSize least = keys.recompute().isEmpty() ? size.recomputed() : size;
    Engine.Setup setup =
        new Engine.Setup(plan, inputs.feed(), model, least, false, inputs.devices(), _ -> {});
    try (Engine engine = RunBuilder.engine(setup, inputs.processes())) {
      MemoryPlan.Holders parts = MemoryPlan.Holders.of(engine, exchange, false);
      Footprint shared = parts.engine().shared();
      long device = parts.worker().bytes(Footprint.Place.DEVICE);
      return new WorkerNeed(
          shared.bytes() - shared.bytes(Footprint.Place.DEVICE),
          parts.worker().bytes() - device,
          device);
    }
  }
}
