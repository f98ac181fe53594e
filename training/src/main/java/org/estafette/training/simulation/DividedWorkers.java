package org.estafette.training.simulation;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.memory.Lease;
import org.estafette.simulation.DividedTime;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/**
 * The first workers of a simulation, if each of them is divided among several machines. Such a
 * worker runs beside the server, and its time includes what its machines send to each other.
 */
public interface DividedWorkers extends AutoCloseable {
  /** An extension offers this as a service. */
  interface Provider {
    /**
     * Empty if no worker is divided.
     *
     * @param leases supplies vectors of the model's length, once the run has started
     * @param notes takes lines for the run's record
     * @throws org.estafette.training.config.setting.ConfigException if the simulation cannot have
     *     them
     */
    Optional<DividedWorkers> divide(RunParts parts, Supplier<Lease> leases, Consumer<String> notes);
  }

  /** One incarnation of a worker. */
  interface Worker {
    LocalTrainer trainer();

    DividedTime time();

    /** Seconds of a step while all of its machines are at work. */
    double stepSeconds();
  }

  /** How many workers are divided. */
  int count();

  /** Starts a slot's worker and closes its last incarnation. Plain pushes have no encoder. */
  Worker start(int slot, int incarnation, @Nullable PushEncoder encoder);

  /** Notes what each machine has to do. */
  void reportDivision();

  /** Notes how busy each machine has been. */
  void reportBusyShares();

  @Override
  void close();
}
