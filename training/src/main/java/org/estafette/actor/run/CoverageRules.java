package org.estafette.actor.run;

import java.util.List;
import java.util.function.Predicate;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.RunConfig;
import org.estafette.memory.Coverage;
import org.estafette.memory.CoverageBytes;

/** Says in which runs a worker can train only some of the parameters. */
final class CoverageRules {
  /** A setting that rules it out, and why. */
  private record Conflict(String reason, Predicate<RunConfig> holds) {}

  private static final List<Conflict> CONFLICTS =
      List.of(
          new Conflict(
              "a run without a server, whose workers average whole models and would dilute what"
                  + " only some of them train (expected strategy = async or sync)",
              RunConfig::withoutServer),
          new Conflict(
              "a strategy of your own, whose server would take untrained parameters for zeros"
                  + " (expected async or sync)",
              c -> c.ownStrategy().named()),
          new Conflict(
              "servers of regions, which pass on a whole model (expected a single server)",
              c -> c.regions().servers()),
          new Conflict(
              "paths, whose modules have rules of their own (expected no paths)",
              c -> c.paths().enabled()),
          new Conflict(
              "differential privacy or secure aggregation, which need all workers to train the same"
                  + " parameters (expected neither)",
              c -> c.privacy().differentiallyPrivate() || c.privacy().masked()),
          new Conflict(
              "outer.aggregation.rule, which compares whole pushes (expected mean)",
              c -> !c.outer().mean()),
          new Conflict(
              "an inner.optimizer that exchanges several vectors per round (expected one such as"
                  + " adamw or muon)",
              ConfiguredMethods::hasStages));

  private CoverageRules() {}

  /**
   * @throws ConfigException if a worker of this run cannot have that coverage
   */
  static void check(RunConfig config, Coverage coverage) {
    if (coverage.isAll()) {
      return;
    }
    check(config, "a worker that trains only some of the parameters");
    try {
      CoverageBytes.write(coverage);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()));
    }
  }

  /**
   * @param what the setting that makes workers train only some of the parameters
   * @throws ConfigException if they cannot in this run
   */
  static void check(RunConfig config, String what) {
    for (Conflict conflict : CONFLICTS) {
      if (conflict.holds().test(config)) {
        throw new ConfigException(what + " cannot be combined with " + conflict.reason());
      }
    }
  }
}
