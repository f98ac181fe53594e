package org.estafette.algorithm.scheduler;

import java.util.Map;
import org.estafette.algorithm.PeerId;

/**
 * What the workers' exchanges take with the bits that the scheduler has chosen.
 *
 * @param fastestStep the seconds of the fastest worker's step; NaN if no speed is known
 * @param ofWorkers includes waiting workers. The bits are NaN for a codec that the user has chosen
 */
public record ExchangeTimes(double fastestStep, Map<PeerId, Transfer> ofWorkers) {
  public static final ExchangeTimes NONE = new ExchangeTimes(Double.NaN, Map.of());

  /** The seconds for a float32 model on the worker's link, in one direction; NaN if unknown. */
  public double modelSeconds(PeerId worker) {
    Transfer exchange = ofWorkers.get(worker);
    return exchange == null
        ? Double.NaN
        : exchange.seconds()
            / 2
            * Float.SIZE
            / (Double.isNaN(exchange.bits()) ? 1 : exchange.bits());
  }

  /** Whether a float32 model takes the worker's link over ten steps, and over a second. */
  public boolean isSlowForModels(PeerId worker) {
    return modelSeconds(worker) > Math.max(1, 10 * fastestStep);
  }
}
