package org.estafette.training.simulation;

import java.util.List;
import java.util.function.Supplier;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.memory.Lease;
import org.estafette.simulation.ChainTime;
import org.estafette.training.config.RunConfig;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/** One incarnation of a simulated worker that is a chain of stages. */
public interface SimulatedChain extends AutoCloseable {
  /** The service. */
  interface Provider {
    /**
     * How many of the first workers are chains.
     *
     * @throws org.estafette.training.config.setting.ConfigException if the simulation cannot have
     *     them
     */
    int chains(RunConfig config);

    /**
     * @param former the worker's last chain, whose surviving machines the new one has; it is closed
     *     already, and null for the first
     * @param encoder of the worker; null if its pushes are not encoded
     * @param leases supplies vectors of the model's length
     */
    SimulatedChain of(
        RunParts parts,
        @Nullable SimulatedChain former,
        int slot,
        int incarnation,
        @Nullable PushEncoder encoder,
        Supplier<Lease> leases);
  }

  LocalTrainer trainer();

  ChainTime time();

  /** Seconds of a step while the pipeline is full. */
  double stepSeconds();

  /** Who has which layers, in a line for each stage. */
  List<String> division();

  /** A line with each stage's busy share; null before the first round. */
  @Nullable String busy();

  @Override
  void close();
}
