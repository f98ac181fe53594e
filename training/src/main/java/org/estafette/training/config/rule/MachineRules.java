package org.estafette.training.config.rule;

import static org.estafette.training.config.rule.Reopening.CODEC;
import static org.estafette.training.config.rule.Reopening.OVERLAP;
import static org.estafette.training.config.rule.Rule.choose;
import static org.estafette.training.config.rule.Rule.compute;
import static org.estafette.training.config.rule.Rule.replace;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.training.config.section.GatewaySection;

/**
 * What follows from the machine that starts a run. These rules come first, because many others
 * depend on the number of workers.
 */
final class MachineRules {
  private static final String WORKERS = "workers.count";

  private static final String SHARE = "local-steps.share";
  private static final String SHARE_ALONE = "local-steps.share-alone";

  /** The share of its time that a lone worker spends on exchanges. */
  private static final double SELDOM = 0.03;

  private static final String ALONE =
      "a single worker seldom needs to synchronize, so it needs no compression or overlap";
  private static final String UNTIL_JOINED =
      "the only worker seldom synchronizes until another machine joins";

  private static final List<Rule> NEW_RUN =
      List.of(
          compute(
                  WORKERS,
                  run -> !run.machine().reason().isEmpty(),
                  run -> run.machine().workers(),
                  "%s")
              .naming(run -> run.machine().reason()),
          choose(
              SHARE_ALONE,
              SELDOM,
              run -> run.machine().sharing() == Known.Sharing.ALONE_UNTIL_JOINED,
              UNTIL_JOINED),
          // A copy of a run's settings may have the values that tuning chose for another run.
          replace(CODEC.key(), MachineRules::isAlone, _ -> CODEC.alone(), ALONE),
          replace(OVERLAP.key(), MachineRules::isAlone, _ -> OVERLAP.alone(), ALONE),
          choose(SHARE, SELDOM, MachineRules::isAlone, ALONE));

  private static final List<Rule> REOPENING =
      Rule.when(
          run -> run.situation().begun() != null && GatewaySection.read(run.values()).open(),
          Reopening.rules(
              List.of(CODEC, OVERLAP, new Reopening(SHARE, SELDOM, 0.3)),
              replace(SHARE_ALONE, _ -> true, _ -> SELDOM, UNTIL_JOINED)));

  static final List<Rule> ALL =
      Rule.when(
          Draft::hasMachine,
          Stream.concat(Rule.when(Draft::isNew, NEW_RUN).stream(), REOPENING.stream()).toList());

  private MachineRules() {}

  private static boolean isAlone(Draft run) {
    return run.machine().sharing() == Known.Sharing.ALONE && !RepeatableRules.applies(run);
  }
}
