package org.estafette.training.config.reference;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.method.Option;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.section.ChannelSection;
import org.estafette.training.config.section.CheckpointSection;
import org.estafette.training.config.section.ClusterSection;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.section.Epochs;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.config.section.FaultsSection;
import org.estafette.training.config.section.FilesSection;
import org.estafette.training.config.section.GatewaySection;
import org.estafette.training.config.section.GraceSection;
import org.estafette.training.config.section.HistorySection;
import org.estafette.training.config.section.InnerSection;
import org.estafette.training.config.section.LocalStepsSection;
import org.estafette.training.config.section.LossSection;
import org.estafette.training.config.section.MailboxSection;
import org.estafette.training.config.section.ManagementSection;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.section.OuterSection;
import org.estafette.training.config.section.PeersSection;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.section.RewardsSection;
import org.estafette.training.config.section.RunKeys;
import org.estafette.training.config.section.ScheduleSection;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.section.ShardsSection;
import org.estafette.training.config.section.SimulationSection;
import org.estafette.training.config.section.StalenessSection;
import org.estafette.training.config.section.TopologySection;
import org.estafette.training.config.section.WorkersSection;
import org.jspecify.annotations.Nullable;

/** All keys that sections and methods declare, and what their declarations allow. */
public final class DeclaredKeys {
  private static final Keys BUILT_IN =
      new Keys()
          .add(RunKeys.NAME, RunKeys.SEED, RunKeys.STRATEGY)
          .section(RunKeys.STRATEGY_OPTIONS, "For a strategy of your own.")
          .add(RunKeys.RECIPE, RunKeys.TUNING, RunKeys.TOKENS, Epochs.KEY)
          .include(Processors.KEYS)
          .include(WorkersSection.KEYS)
          .include(LocalStepsSection.KEYS)
          .include(ExchangeSection.KEYS)
          .include(TopologySection.KEYS)
          .include(PeersSection.KEYS)
          .include(OuterSection.KEYS)
          .section("guard", "What the server refuses, explained in docs/assumptions.md.")
          .add(GuardPlan.OPTIONS)
          .include(StalenessSection.KEYS)
          .include(GraceSection.KEYS)
          .include(ShardsSection.KEYS)
          .include(InnerSection.KEYS)
          .include(LossSection.KEYS)
          .include(RewardsSection.KEYS)
          .include(ScheduleSection.KEYS)
          .include(ModelSection.KEYS)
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

  /** All keys but the options of methods. */
  public static final Keys OF_SECTIONS = withExtensions();

  /** All kinds of methods. */
  public static final List<MethodKind<?>> KINDS =
      Stream.concat(
              MethodKind.BUILT_IN.stream(),
              Extensions.gather(SectionProvider.class, SectionProvider::kinds))
          .toList();

  private DeclaredKeys() {}

  private static Keys withExtensions() {
    Keys all = new Keys().include(BUILT_IN);
    Extensions.all(SectionProvider.class).forEach(extension -> all.include(extension.keys()));
    return all;
  }

  /** Whether only an extension declares that key or section. */
  public static boolean isOfExtension(String path) {
    return OF_SECTIONS.has(path) && !BUILT_IN.has(path);
  }

  /**
   * Whether a key takes this value. One that is not declared, such as an option of a user's class,
   * takes any.
   *
   * @param key without {@code estafette.}
   */
  public static boolean accepts(String key, String value) {
    List<Option<?>> declared = new ArrayList<>(OF_SECTIONS.options());
    for (MethodKind<?> kind : KINDS) {
      kind.options(OF_SECTIONS).values().stream()
          .flatMap(List::stream)
          .forEach(option -> declared.add(option.under(kind.section())));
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
    return KINDS.stream()
        .flatMap(kind -> choiceFor(kind, key, all).stream())
        .findFirst()
        .orElse(null);
  }

  /** The choice of that kind that would give effect to an option; empty if it needs none. */
  public static Optional<String> choiceFor(MethodKind<?> kind, String key, Config all) {
    return kind.choiceFor(key, all, OF_SECTIONS);
  }

  /** Reads the section {@code estafette} of a configuration. */
  public static SectionReader reader(Config all) {
    return new SectionReader(all.getConfig("estafette"), OF_SECTIONS);
  }
}
