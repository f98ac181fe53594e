package org.estafette.actor.run;

import java.util.List;
import java.util.function.Predicate;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.CoreSection;
import org.estafette.actor.config.RunConfig;

/** Says which runs can have a core, and which can have workers that train nothing else. */
final class CoreRules {
  /** A setting that rules it out, and why. */
  private record Conflict(String reason, Predicate<RunConfig> holds) {}

  private static final String WEAK = "a worker that trains only the core";

  private static final List<Conflict> CONFLICTS =
      List.of(
          new Conflict(
              "a program of your own, which alone knows its model (expected a built-in model)",
              c -> c.model().external()),
          new Conflict(
              "--paths, where a worker holds only a part of the model already (expected only one"
                  + " of the two)",
              c -> c.paths().enabled()),
          new Conflict(
              "core.width and adapters, whose frozen matrices cannot be sliced (expected"
                  + " core.layers alone, or no --lora)",
              c -> c.model().lora().isPresent() && c.core().size().orElseThrow().width() < 1),
          new Conflict(
              "an inner.optimizer that exchanges several vectors of the full model per round"
                  + " (expected one such as adamw or muon)",
              ConfiguredMethods::hasStages),
          new Conflict(
              "inner.optimizer = newton, which takes whole rounds and no steps (expected another)",
              c -> c.inner().optimizer().name().equals("newton")),
          new Conflict(
              "a gossip.method whose own optimizer follows the full model from round to round"
                  + " (expected another method)",
              c -> ConfiguredPeers.optimizer(c).isPresent()));

  private CoreRules() {}

  /**
   * @throws ConfigException if the run has a core and cannot
   */
  static void check(RunConfig config) {
    CoreSection core = config.core();
    // Not when the keys are read: a node reads its own before it knows the run's.
    if (!core.enabled() && core.hasWeakWorkers()) {
      throw new ConfigException(
          (core.weak().isEmpty() ? "--core or core.training = core" : CoreSection.WEAK.name())
              + " in a run without a core (expected one that was started with core.width or"
              + " core.layers)");
    }
    if (!core.enabled()) {
      return;
    }
    for (Conflict conflict : CONFLICTS) {
      if (conflict.holds().test(config)) {
        throw new ConfigException("a core with " + conflict.reason());
      }
    }
    if (core.hasWeakWorkers()) {
      CoverageRules.check(config, WEAK);
      if (config.exchange().onDevice()) {
        throw new ConfigException(
            WEAK
                + " cannot be combined with exchange.on-device, which needs the whole push on the"
                + " device (expected false)");
      }
    }
  }
}
