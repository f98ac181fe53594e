package org.estafette.training.plan;

import java.util.function.Consumer;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodKind;

/**
 * Advice at the start of a run about defaults that deserve a deliberate choice, following "A Field
 * Guide to Federated Optimization" (arXiv 2107.06917).
 */
public final class ConfigAdvice {
  private ConfigAdvice() {}

  public static void advise(RunConfig config, Consumer<Notice> notices) {
    if (config.withoutServer()) {
      return;
    }
    String rule = config.server().outer().rule().name();
    if (MethodKind.OUTER.provider(config.server().outer().rule()).needsRateSearch()
        && (config.hasDefault("outer.rate") || config.hasDefault("inner.rate"))) {
      notices.accept(
          Notice.of(
              Label.ADVICE,
              Texts.format(
                  "outer.rule = %s: tune inner.rate and outer.rate together; the best values"
                      + " differ from rule to rule",
                  rule)));
    }
    String partition = config.data().partition().name();
    if (config.synchronous()
        && !config.server().outer().byTokens()
        && config.server().outer().mean()
        && (partition.equals("dirichlet") || partition.equals("by-source"))) {
      notices.accept(
          Notice.of(
              Label.ADVICE,
              "workers with little data count as much as those with much; outer.averaging ="
                  + " tokens weights them by the number of tokens they trained on"));
    }
  }
}
