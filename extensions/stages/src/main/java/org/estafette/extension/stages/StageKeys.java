package org.estafette.extension.stages;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Optional;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.feature.stages.ChainSettings;
import org.estafette.training.feature.stages.StageChoice;
import org.estafette.training.feature.stages.StagesSection;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.PlanExtension;
import org.estafette.training.plan.UnusedKeys;

/** The keys of stages, and what they mean for the plan. */
@AutoService({SectionProvider.class, PlanExtension.class})
public final class StageKeys implements SectionProvider, PlanExtension {
  @Override
  public Keys keys() {
    return StagesSection.KEYS;
  }

  @Override
  public StagesSection read(SectionReader values) {
    return StagesSection.read(values);
  }

  @Override
  public List<MethodKind<?>> kinds() {
    return List.of(StagesSection.SCHEDULE);
  }

  @Override
  public boolean sendsOtherTensors(SectionReader values) {
    return StagesSection.count(values) > 1;
  }

  @Override
  public List<Choice> asked(RunConfig config, Facts facts) {
    return StagesSection.of(config).fixed() ? List.of(StageChoice.CHAIN) : List.of();
  }

  @Override
  public Optional<String> wayToNeedLess(RunConfig config) {
    return config.isSet("stages.count")
        ? Optional.of("leave out --stages to hold only some layers")
        : Optional.empty();
  }

  @Override
  public List<UnusedKeys.Rule> conditions() {
    return List.of(
        new UnusedKeys.Rule("stages.layers", "stages", ChainSettings::wanted),
        new UnusedKeys.Rule("stages.schedule", "stages", ChainSettings::wanted),
        new UnusedKeys.Rule("stages.micro-batch", "stages", ChainSettings::wanted),
        new UnusedKeys.Rule("stages.activations", "stages", ChainSettings::wanted),
        new UnusedKeys.Rule(
            "simulation.stages.", "--stages with a number", c -> StagesSection.of(c).fixed()));
  }
}
