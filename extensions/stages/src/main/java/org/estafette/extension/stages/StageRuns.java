package org.estafette.extension.stages;

import com.google.auto.service.AutoService;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.memory.Lease;
import org.estafette.training.feature.stages.Pipeline;
import org.estafette.training.feature.stages.parts.ChainMachines;
import org.estafette.training.feature.stages.parts.ConfiguredStages;
import org.estafette.training.feed.Feed;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.run.RunExtension;
import org.estafette.training.run.RunParts;
import org.estafette.training.simulation.SimulatedChain;
import org.jspecify.annotations.Nullable;

/** The parts of a run with stages: their layers, and their simulation. */
@AutoService({RunExtension.class, SimulatedChain.Provider.class})
public final class StageRuns implements RunExtension, SimulatedChain.Provider {
  @Override
  public Optional<Pipeline> pipeline(
      RunPlan plan,
      Feed feed,
      ConfiguredModel model,
      WorkerDevices devices,
      Supplier<WorkerNeed> worker) {
    return Optional.of(new ConfiguredStages(plan, feed, model, devices, worker));
  }

  @Override
  public SimulatedChain of(
      RunParts parts,
      @Nullable SimulatedChain former,
      int slot,
      int incarnation,
      @Nullable PushEncoder encoder,
      Supplier<Lease> leases) {
    ConfiguredStages stages = ConfiguredStages.of(parts.stages());
    ChainMachines machines =
        former instanceof ChainSimulation last
            ? last.survivors()
            : ChainMachines.of(parts.config(), stages.costs(), slot);
    return new ChainSimulation(stages, machines, slot, incarnation, encoder, leases);
  }
}
