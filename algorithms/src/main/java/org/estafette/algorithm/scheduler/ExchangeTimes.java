package org.estafette.algorithm.scheduler;

import java.util.Map;
import org.apiguardian.api.API;
import org.estafette.algorithm.PeerId;

/**
 * What the workers' exchanges take with the bits that the scheduler has chosen.
 *
 * @param fastestStep the seconds of the fastest machine's step; NaN if no speed is known
 * @param ofWorkers also of those that wait. The bits are NaN for a codec that the user has chosen
 */
@API(status = API.Status.STABLE)
public record ExchangeTimes(double fastestStep, Map<PeerId, Transfer> ofWorkers) {
  /** For a run that measures none. */
  public static final ExchangeTimes NONE = new ExchangeTimes(Double.NaN, Map.of());
}
