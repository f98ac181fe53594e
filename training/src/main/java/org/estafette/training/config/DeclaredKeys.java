package org.estafette.training.config;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.method.Option;
import org.jspecify.annotations.Nullable;

/** All keys that sections and methods declare, and what their declarations allow. */
public final class DeclaredKeys {
  /** All keys but the options of methods. */
  static final Keys OF_SECTIONS =
      new Keys()
          .add(RunKeys.NAME, RunKeys.SEED, RunKeys.STRATEGY)
          .section(RunKeys.STRATEGY_OPTIONS, "For a strategy of your own.")
          .add(RunKeys.TUNING, RunKeys.TOKENS, Epochs.KEY)
          .include(Processors.KEYS)
          .include(WorkersSection.KEYS)
          .include(LocalStepsSection.KEYS)
          .include(ExchangeSection.KEYS)
          .include(TopologySection.KEYS)
          .include(PeersSection.KEYS)
          .include(OuterSection.KEYS)
          .section("guard", "What the server refuses, explained in docs/assumptions.md.")
          .add(GuardPlan.OPTIONS)
          .include(PrivacySection.KEYS)
          .include(StalenessSection.KEYS)
          .include(GraceSection.KEYS)
          .include(ShardsSection.KEYS)
          .include(InnerSection.KEYS)
          .include(LossSection.KEYS)
          .include(RewardsSection.KEYS)
          .include(ScheduleSection.KEYS)
          .include(ModelSection.KEYS)
          .include(StagesSection.KEYS)
          .include(PathsSection.KEYS)
          .include(CoreSection.KEYS)
          .include(RegionsSection.KEYS)
          .include(DataSection.KEYS)
          .include(FilesSection.KEYS)
          .include(MailboxSection.KEYS)
          .include(EvaluationSection.KEYS)
          .include(CheckpointSection.KEYS)
          .add(RunKeys.FOLDER, RunKeys.TENSORBOARD)
          .include(ChannelSection.KEYS)
          .include(ClusterSection.KEYS)
          .include(GatewaySection.KEYS)
          .include(ManagementSection.KEYS)
          .include(SecuritySection.KEYS)
          .include(FaultsSection.KEYS)
          .include(HistorySection.KEYS)
          .include(SimulationSection.KEYS);

  private DeclaredKeys() {}

  /**
   * Whether a key takes this value. One that is not declared, such as an option of a user's class,
   * takes any.
   *
   * @param key without {@code estafette.}
   */
  public static boolean accepts(String key, String value) {
    List<Option<?>> declared = new ArrayList<>(OF_SECTIONS.options());
    for (MethodKind<?> kind : MethodKind.ALL) {
      kind.options(OF_SECTIONS)
          .values()
          .forEach(
              options -> options.forEach(option -> declared.add(option.under(kind.section()))));
    }
    declared.removeIf(option -> !option.name().equals(key));
    return declared.isEmpty() || declared.stream().anyMatch(option -> option.read(value) != null);
  }

  /**
   * If {@code key} is an option that the chosen method does not have: the setting that it needs to
   * have an effect, such as "outer.rule = adamw"; otherwise null.
   *
   * @param all the section {@code estafette}
   */
  public static @Nullable String neededBy(String key, Config all) {
    return MethodKind.ALL.stream()
        .flatMap(kind -> choiceFor(kind, key, all).stream())
        .findFirst()
        .orElse(null);
  }

  /** The choice of that kind that would give effect to an option; empty if it needs none. */
  public static Optional<String> choiceFor(MethodKind<?> kind, String key, Config all) {
    return kind.choiceFor(key, all, OF_SECTIONS);
  }

  /** Reads the section {@code estafette} of a configuration. */
  static SectionReader reader(Config all) {
    return new SectionReader(all.getConfig("estafette"), OF_SECTIONS);
  }
}
