package org.estafette.training.plan;

import java.util.Optional;
import org.estafette.algorithm.outer.RuleOnSums;
import org.estafette.memory.Precision;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.method.ConfiguredMailbox;
import org.estafette.training.method.ConfiguredMethods;
import org.jspecify.annotations.Nullable;

/** What the direct exchange asks of the values of other keys, and of the model. */
final class DirectLimits {
  private DirectLimits() {}

  /** The first that is broken. It is worded both for a refusal and for a run's overview. */
  static Optional<String> broken(RunPlan plan) {
    boolean named = plan.config().exchange().route() == ExchangeSection.Route.DIRECT;
    String expected = " (expected exchange.route = auto, or a run without that)";
    return Optional.ofNullable(obstacle(plan))
        .map(why -> named ? "exchange.route = direct with " + why + expected : why);
  }

  private static @Nullable String obstacle(RunPlan plan) {
    RunConfig config = plan.config();
    ExchangeSection exchange = config.exchange();
    Facts.Model model = plan.facts().model();
    if (EngineKind.trainsParts(config) || (model != null && model.modular())) {
      return "a model of which workers may train only a part: each parameter is averaged over the"
          + " pushes that have it";
    }
    if (!config.server().outer().mean()
        || RuleOnSums.of(ConfiguredMethods.outer(config, 1, Precision.FLOAT32)).isEmpty()) {
      return (config.server().outer().mean()
              ? "outer.rule = " + config.server().outer().rule().name()
              : "outer.aggregation.rule")
          + ": the rule is not linear, so it needs each push and not only their sum";
    }
    if (plan.has(Refinement.COMPENSATION)) {
      return "staleness.compensation: the coordinator corrects each push";
    }
    if (plan.has(Refinement.OWN_MAILBOX) && ConfiguredMailbox.method(config).readsValues()) {
      return "mailbox = "
          + config.mailbox().name()
          + ": the mailbox reads each update, unless its readsValues() returns false";
    }
    if (!config.server().outer().byAgreement()) {
      return "another outer.weight than by-agreement: only the scheduler gives the members common"
          + " rounds";
    }
    if (!exchange.codec().name().equals("auto")) {
      return "exchange.codec = "
          + exchange.codec().name()
          + ": slices are cut from the formats of auto";
    }
    if (exchange.flushEvery() > 0) {
      return "exchange.flush-every: all pushes of an exchange must have the same bits";
    }
    return exchange.onDevice()
        ? "exchange.on-device: slices are cut from pushes that the CPU has packed"
        : null;
  }
}
