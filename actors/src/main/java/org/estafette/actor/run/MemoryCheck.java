package org.estafette.actor.run;

import java.util.Optional;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.RunConfig;
import org.estafette.device.Device;
import org.estafette.device.HostMemory;
import org.estafette.memory.Precision;

/**
 * Estimates the memory that a node's workers and server need, and compares it with what is free.
 */
public final class MemoryCheck {
  private final RunConfig config;
  private final ConfiguredModel model;
  private final Device device;

  MemoryCheck(RunConfig config, ConfiguredModel model, Device device) {
    this.config = config;
    this.model = model;
    this.device = device;
  }

  /**
   * Checks that workers and server fit into this machine's memory. Enables activation recomputation
   * if they fit only with it.
   *
   * @param workers number of workers that are to start here
   * @param withServer whether the server starts here, too
   * @throws ConfigException if they do not fit
   */
  public void check(int workers, boolean withServer) {
    long available = HostMemory.available();
    MemoryNeed need = need(model.activations());
    boolean fits = need.fits(workers, withServer, available);
    Optional<MemoryNeed> less =
        fits ? Optional.empty() : model.activationsIfRecomputed().map(this::need);
    if (less.isPresent() && less.get().fits(workers, withServer, available)) {
      model.recompute();
    } else {
      less.orElse(need).check(workers, withServer, available);
    }
  }

  private MemoryNeed need(long activations) {
    long vector = model.layout().length() * Float.BYTES;
    boolean onHost = device.name().equals("cpu");
    long computing = onHost ? vector * 3 + activations * Float.BYTES : 0;
    long moments = onHost ? ConfiguredMethods.trainer(config, 1, null).optimizer().moments() : 0;
    int outer =
        config.withoutServer()
            ? 0
            : ConfiguredMethods.outer(config, 1, Precision.FLOAT32).vectors().size();
    // A worker also has a vector for exchanges; the server its parameters, and a copy to send.
    return new MemoryNeed(computing + vector * (1 + moments), computing + vector * (2 + outer));
  }
}
