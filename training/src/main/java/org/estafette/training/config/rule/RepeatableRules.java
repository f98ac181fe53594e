package org.estafette.training.config.rule;

import static org.estafette.training.config.rule.Reopening.CODEC;
import static org.estafette.training.config.rule.Reopening.OVERLAP;
import static org.estafette.training.config.rule.Rule.choose;
import static org.estafette.training.config.rule.TuningRules.COUNT;
import static org.estafette.training.config.rule.TuningRules.SCHEDULE;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.Settings;

/**
 * Makes a lone worker's run with rewards independent of timing. Each exchange rounds the
 * parameters, and a single changed bit soon samples other answers, so the rounds must always end at
 * the same steps.
 */
final class RepeatableRules {
  private static final List<Reopening> FIXED =
      List.of(CODEC, OVERLAP, new Reopening(SCHEDULE, "fixed", "by-cost"));

  private static final String REPEATS =
      "fixed rounds keep GRPO on a single worker reproducible, also after --resume";

  private static final List<Rule> ALONE =
      Stream.concat(
              Stream.of(
                  choose(
                      COUNT,
                      4,
                      run -> !hasAdapters(run),
                      "full fine-tuning exchanges all weights, which is slow")),
              FIXED.stream()
                  .map(choice -> choose(choice.key(), choice.alone(), _ -> true, REPEATS)))
          .toList();

  static final List<Rule> ALL =
      Stream.concat(
              Rule.when(RepeatableRules::applies, ALONE).stream(),
              Rule.when(RepeatableRules::reopens, Reopening.rules(FIXED)).stream())
          .toList();

  private RepeatableRules() {}

  /** Whether these rules choose the rounds of a new run, whose user may give their length. */
  static boolean applies(Draft run) {
    return run.isNew()
        && RewardRules.hasRewards(run)
        && !run.is("tuning", "off")
        && run.hasStrategy("async")
        && Membership.of(run).isLoneWorker()
        && !run.is(COUNT, "auto")
        && (run.isOpen(SCHEDULE) || run.is(SCHEDULE, "fixed"))
        && Stream.of("share", "share-alone", "use-all", "dynamic", "least")
            .noneMatch(key -> run.isSet("local-steps." + key));
  }

  private static boolean reopens(Draft run) {
    Settings begun = run.situation().begun();
    return begun != null
        && run.hasMachine()
        && RewardRules.hasRewards(run)
        && run.hasStrategy("async")
        && !Membership.of(run).isLoneWorker()
        && Membership.of(new Draft(run.situation(), begun)).isLoneWorker();
  }

  private static boolean hasAdapters(Draft run) {
    return run.values().get(ModelSection.LORA_RANK) > 0;
  }
}
