package org.estafette.extension.stages;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.memory.Lease;
import org.estafette.simulation.chain.SimulatedStageFaults;
import org.estafette.training.feature.stages.ChainMachines;
import org.estafette.training.feature.stages.ConfiguredStages;
import org.estafette.training.record.EventTopic;
import org.estafette.training.run.RunParts;
import org.estafette.training.simulation.DividedWorkers;
import org.jspecify.annotations.Nullable;

/** The workers of a simulation that are chains of stages. */
final class SimulatedChains implements DividedWorkers {
  private final RunParts parts;
  private final Supplier<Lease> leases;
  private final Consumer<String> notes;
  private final @Nullable ChainSimulation[] chains;
  private final SimulatedStageFaults[] faults;

  SimulatedChains(RunParts parts, int count, Supplier<Lease> leases, Consumer<String> notes) {
    this.parts = parts;
    this.leases = leases;
    this.notes = line -> notes.accept(EventTopic.text("stages", line));
    this.chains = new ChainSimulation[count];
    this.faults = new SimulatedStageFaults[count];
    Arrays.setAll(faults, _ -> new SimulatedStageFaults());
  }

  @Override
  public int count() {
    return chains.length;
  }

  /** The new chain has the machines that are left of the worker's last one. */
  @Override
  public Worker start(int slot, int incarnation, @Nullable PushEncoder encoder) {
    ChainSimulation former = chains[slot];
    if (former != null) {
      chains[slot] = null;
      former.close();
    }
    ConfiguredStages stages = ConfiguredStages.of(parts);
    ChainMachines machines =
        former == null
            ? ChainMachines.of(parts.config(), stages.costs(), slot)
            : former.survivors();
    ChainSimulation chain =
        new ChainSimulation(stages, machines, faults[slot], slot, incarnation, encoder, leases);
    chains[slot] = chain;
    if (former != null && !former.division().equals(chain.division())) {
      chain.division().forEach(notes);
    }
    return chain;
  }

  private Stream<ChainSimulation> started() {
    return Arrays.stream(chains).filter(Objects::nonNull);
  }

  @Override
  public void reportDivision() {
    started().flatMap(chain -> chain.division().stream()).forEach(notes);
  }

  @Override
  public void reportBusyShares() {
    started().map(ChainSimulation::busy).filter(Objects::nonNull).forEach(notes);
  }

  @Override
  public void close() {
    started().forEach(ChainSimulation::close);
    Arrays.fill(chains, null);
  }
}
