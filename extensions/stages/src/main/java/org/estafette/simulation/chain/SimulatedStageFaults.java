package org.estafette.simulation.chain;

import java.util.ArrayList;
import java.util.List;

/** The slow and frozen stages of one simulated worker, which its next chain inherits. */
public final class SimulatedStageFaults {
  private record Slowdown(int stage, double from, double until, double factor) {}

  private final List<Slowdown> slowdowns = new ArrayList<>();

  /**
   * A stage is slow between two virtual seconds of the run.
   *
   * @param factor infinite if it is frozen
   */
  void add(int stage, double from, double until, double factor) {
    slowdowns.add(new Slowdown(stage, from, until, factor));
  }

  /**
   * A stage has died, and its slowdowns with it.
   *
   * @param forGood whether the later stages move up
   */
  void killed(int stage, boolean forGood) {
    slowdowns.removeIf(s -> s.stage() == stage);
    if (forGood) {
      slowdowns.replaceAll(s ->
          s.stage() < stage ? s : new Slowdown(s.stage() - 1, s.from(), s.until(), s.factor()));
    }
  }

  /**
   * Applies the slowdowns to a chain whose clock shows 0 at the second {@code begins} of the run.
   */
  void applyTo(VirtualChain chain, double begins) {
    slowdowns.removeIf(s -> s.until() <= begins);
    for (Slowdown s : slowdowns) {
      chain.slow(s.stage(), s.from() - begins, s.until() - begins, s.factor());
    }
  }
}
