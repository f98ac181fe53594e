package org.estafette.extension.stages;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.memory.Lease;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.engine.Engine;
import org.estafette.training.engine.JavaEngine;
import org.estafette.training.feature.stages.ConfiguredStages;
import org.estafette.training.feature.stages.StageFit;
import org.estafette.training.feature.stages.StagesSection;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.Placement;
import org.estafette.training.run.OtherFit;
import org.estafette.training.run.RunExtension;
import org.estafette.training.run.RunInputs;
import org.estafette.training.run.RunParts;
import org.estafette.training.simulation.DividedWorkers;

/** The parts of a run with stages: their layers, and their simulation. */
@AutoService({RunExtension.class, DividedWorkers.Provider.class})
public final class StageRuns implements RunExtension, DividedWorkers.Provider {
  @Override
  public Optional<OtherFit> otherFit(
      RunInputs inputs, Placement placement, MemoryPlan.Machine machine) {
    return Optional.of(new StageFit(inputs, placement, machine));
  }

  @Override
  public List<Notice> cautions(RunParts parts) {
    return parts.localHosts().isPresent() || parts.plan().engine().dividesModel()
        ? ConfiguredStages.of(parts).caution().stream().toList()
        : List.of();
  }

  @Override
  public Optional<DividedWorkers> divide(
      RunParts parts, Supplier<Lease> leases, Consumer<String> notes) {
    RunConfig config = parts.config();
    int chains = StagesSection.of(config).simulated().chains();
    if (config.simulation().parameters() > 0 && chains > 0) {
      throw new ConfigException(
          "estafette.simulation.parameters in a run with stages (expected 0 there, since"
              + " their processor time has not been measured; scale the bandwidths instead)");
    }
    if (config.simulation().lines() != null && chains > 0) {
      throw new ConfigException(
          "estafette.simulation.lines, or a node's upload or download, in a run with stages"
              + " (expected only one of the two: a chain's machines have lines of their own; set"
              + " simulation.stages.bandwidths and simulation.bandwidth instead)");
    }
    return chains == 0
        ? Optional.empty()
        : Optional.of(new SimulatedChains(parts, chains, leases, notes));
  }

  /** This engine only validates; the stages make the trainers. */
  @Override
  public Optional<Engine> engine(Engine.Setup setup) {
    return setup.plan().engine().dividesModel()
        ? Optional.of(new JavaEngine(setup))
        : Optional.empty();
  }

  @Override
  public List<String> ownKeys() {
    return List.of("chain");
  }

  @Override
  public List<String> optionsOfWorker(RunConfig config, int worker) {
    return List.of("--stages", "1");
  }
}
