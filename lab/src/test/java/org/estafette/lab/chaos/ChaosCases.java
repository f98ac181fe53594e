package org.estafette.lab.chaos;

import org.estafette.fault.FaultPlan;

/** Variants of the generated cases. */
final class ChaosCases {
  private ChaosCases() {}

  /** The case of a seed, but asynchronous and with overlap. */
  static ChaosCase overlapped(long seed) {
    ChaosCase c = ChaosCase.of(seed);
    return copy(c, false, true, c.faults());
  }

  static ChaosCase withoutFaults(ChaosCase c) {
    return copy(c, c.synchronous(), c.overlap(), FaultPlan.NONE);
  }

  private static ChaosCase copy(
      ChaosCase c, boolean synchronous, boolean overlap, FaultPlan faults) {
    return new ChaosCase(
        c.seed(),
        c.workers(),
        synchronous,
        c.timeout(),
        c.grace(),
        c.secondsPerUpdate(),
        c.saveEvery(),
        faults,
        overlap,
        c.codec(),
        c.task());
  }
}
