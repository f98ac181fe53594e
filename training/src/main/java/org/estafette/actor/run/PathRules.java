package org.estafette.actor.run;

import java.util.List;
import java.util.function.Predicate;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.PrivacySection;
import org.estafette.actor.config.RunConfig;

/** Says which runs can have paths. */
final class PathRules {
  /** A setting that rules paths out, and why. */
  private record Conflict(String reason, Predicate<RunConfig> holds) {}

  private static final List<Conflict> CONFLICTS =
      List.of(
          new Conflict(
              "a run without a server, in which nobody would hold the modules (expected strategy ="
                  + " async or sync)",
              RunConfig::withoutServer),
          new Conflict(
              "a strategy of your own, whose server knows no modules (expected async or sync)",
              c -> c.ownStrategy().named()),
          new Conflict(
              "a program of your own, whose data cannot be routed (expected a built-in language"
                  + " model)",
              c -> c.model().external()),
          new Conflict(
              "servers of regions: a region's server holds a single model (expected one or the"
                  + " other)",
              c -> c.regions().servers()),
          new Conflict(
              "the privacy settings, which need all workers to train the same tensors, and would"
                  + " not protect the router (expected their defaults)",
              c -> isPrivate(c.privacy())),
          new Conflict(
              "outer.aggregation.rule: pushes of different paths differ by design, so none is an"
                  + " outlier (expected mean)",
              c -> !c.outer().mean()),
          new Conflict(
              "outer.average, which is measured on a single model (expected off)",
              c -> c.outer().average() != 0),
          new Conflict(
              "staleness.compensation, which keeps a copy of the model for each worker (expected"
                  + " 0)",
              c -> c.staleness().compensation() != 0),
          new Conflict(
              "an inner.optimizer that exchanges several vectors per round (expected one such as"
                  + " adamw or muon)",
              ConfiguredMethods::hasStages));

  private PathRules() {}

  private static boolean isPrivate(PrivacySection privacy) {
    return privacy.differentiallyPrivate() || privacy.masked() || !privacy.personal().isEmpty();
  }

  /**
   * @throws ConfigException if the run has paths and cannot
   */
  static void check(RunConfig config) {
    for (Conflict conflict : CONFLICTS) {
      if (config.paths().enabled() && conflict.holds().test(config)) {
        throw refusal(config, conflict.reason());
      }
    }
  }

  static ConfigException refusal(RunConfig config, String with) {
    return new ConfigException("--paths " + config.paths().shape().orElseThrow() + " with " + with);
  }
}
