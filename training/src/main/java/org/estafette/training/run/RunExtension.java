package org.estafette.training.run;

import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.training.engine.Engine;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.feature.stages.Pipeline;
import org.estafette.training.feed.Feed;
import org.estafette.training.feed.SettledData;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.plan.RunPlan;

/**
 * Builds the parts of a run that the core has planned, but does not have. An extension offers it as
 * a service, and leaves alone a plan that does not concern it.
 */
public interface RunExtension {
  /**
   * Divides the model into stages.
   *
   * @param worker finds the least that a worker with the whole model needs
   */
  default Optional<Pipeline> pipeline(
      RunPlan plan,
      Feed feed,
      ConfiguredModel model,
      WorkerDevices devices,
      Supplier<WorkerNeed> worker) {
    return Optional.empty();
  }

  /** The engine of a plan that the core has none for. */
  default Optional<Engine> engine(Engine.Setup setup) {
    return Optional.empty();
  }

  /** The exchange of a plan that the core has none for. */
  default Optional<Exchange> exchange(Exchange.Setup setup) {
    return Optional.empty();
  }

  /**
   * Adds to the settings that follow from the data, and may divide the data anew.
   *
   * @param begins whether the run is new, so that it must not take such settings from another run
   */
  default SettledData settle(SettledData data, boolean begins) {
    return data;
  }
}
