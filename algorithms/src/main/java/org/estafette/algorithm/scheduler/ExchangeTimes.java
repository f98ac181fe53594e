package org.estafette.algorithm.scheduler;

import java.util.Map;
import org.estafette.algorithm.PeerId;

/**
 * What the workers' exchanges take with the bits that the scheduler has chosen.
 *
 * @param fastestStep the seconds of the fastest worker's step; NaN if no speed is known
 * @param ofWorkers also of those that wait. The bits are NaN for a codec that the user has chosen
 */
public record ExchangeTimes(double fastestStep, Map<PeerId, Transfer> ofWorkers) {
  /** For a run that measures none. */
  public static final ExchangeTimes NONE = new ExchangeTimes(Double.NaN, Map.of());

  /** What a whole model would take on the worker's line in one direction; NaN if unknown. */
  public double modelSeconds(PeerId worker) {
    Transfer exchange = ofWorkers.get(worker);
    return exchange == null
        ? Double.NaN
        : exchange.seconds()
            / 2
            * Float.SIZE
            / (Double.isNaN(exchange.bits()) ? 1 : exchange.bits());
  }

  /** Whether that is longer than ten steps, and than a second. */
  public boolean isSlowForModels(PeerId worker) {
    return modelSeconds(worker) > Math.max(1, 10 * fastestStep);
  }
}
