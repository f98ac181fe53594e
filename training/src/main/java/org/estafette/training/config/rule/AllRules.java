package org.estafette.training.config.rule;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.training.config.setting.Settings;

/** Applies the rules of all groups in their order. */
public final class AllRules {
  /** The first rule that applies to an open key fills it, and later rules see its value. */
  private static final List<Rule> RULES =
      Stream.of(
              Recipes.ALL,
              AllReduceNames.ALL,
              RuleProvider.ofAll(RuleProvider::first),
              MachineRules.ALL,
              RewardRules.ALL,
              FineTuneRules.ALL,
              PretrainingRules.ALL,
              RepeatableRules.ALL,
              CrowdRules.BATCH,
              RateRules.DEFAULTS,
              RuleProvider.ofAll(RuleProvider::rules),
              ScriptRules.ALL,
              TuningRules.AUTOMATIC_ROUNDS,
              Rule.when(run -> run.isNew() && Tuning.isOn(run), TuningRules.ALL),
              Rule.when(
                  run -> run.isNew() && !Tuning.isOn(run),
                  RuleProvider.ofAll(RuleProvider::withoutTuning)),
              CheckpointRules.ALL)
          .flatMap(List::stream)
          .toList();

  private AllRules() {}

  /** The given settings with what the rules choose, and without the defaults. */
  public static Settings apply(Situation situation, Settings given) {
    return Draft.apply(RULES, situation, MailboxRules.apply(situation, given));
  }

  /** Replaces {@code local-steps.count = auto} by what it means, and chooses nothing else. */
  public static Settings settleRounds(Settings all) {
    return Draft.apply(TuningRules.AUTOMATIC_ROUNDS, Situation.NEW_RUN, all);
  }
}
