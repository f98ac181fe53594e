package org.estafette.training.config.rule;

import static org.estafette.training.config.rule.Rule.choose;
import static org.estafette.training.config.rule.Rule.replace;

import java.util.List;
import java.util.Optional;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;

/**
 * Gives a server to a run that names {@code all-reduce} as its gossip method or relay form. A
 * server also keeps one model for all, compresses, and lets members reduce-scatter their updates.
 */
public final class AllReduceNames {
  private static final String NAME = "all-reduce";
  private static final String REASON = "all-reduce stands for a server's mean of the updates";

  static final List<Rule> ALL =
      List.of(
          choose("outer.rule", "sgd", run -> isNamed(run) && !isScheduled(run), REASON),
          replace(
              "strategy",
              AllReduceNames::isNamed,
              run -> isScheduled(run) ? "async" : "sync",
              REASON),
          replace("gossip.method", run -> run.is("gossip.method", NAME), _ -> "dp-sgd", REASON),
          replace("relay.form", run -> run.is("relay.form", NAME), _ -> "model", REASON));

  private AllReduceNames() {}

  /** Tells the user which strategy runs, if it is not the one that was written. */
  public static Optional<String> note(Settings all) {
    return all.in("strategy")
        .filter(s -> s.reason() != null && s.reason().text().equals(REASON))
        .map(Setting::toString)
        .findFirst();
  }

  private static boolean isNamed(Draft run) {
    return !run.hasServer()
        && run.is(run.hasStrategy("relay") ? "relay.form" : "gossip.method", NAME);
  }

  /** Whether the scheduler sets the rounds. A user who sets them expects their plain mean. */
  private static boolean isScheduled(Draft run) {
    return run.isNew()
        ? Tuning.isOn(run) && CrowdRules.hasUsualRounds(run)
        : CrowdRules.byAgreement(run);
  }
}
