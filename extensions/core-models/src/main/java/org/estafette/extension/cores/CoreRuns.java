package org.estafette.extension.cores;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Optional;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.rule.Draft;
import org.estafette.training.config.rule.RuleProvider;
import org.estafette.training.engine.Engine;
import org.estafette.training.feature.core.CoreChoice;
import org.estafette.training.feature.core.CoreEngine;
import org.estafette.training.feature.core.CoreSection;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.PlanExtension;
import org.estafette.training.plan.SharedModelKind;
import org.estafette.training.plan.UnusedKeys;
import org.estafette.training.run.RunExtension;

/** Gives a run with a core model its keys, its plan and its engine. */
@AutoService({SectionProvider.class, RuleProvider.class, PlanExtension.class, RunExtension.class})
public final class CoreRuns implements SectionProvider, RuleProvider, PlanExtension, RunExtension {
  @Override
  public Keys keys() {
    return CoreSection.KEYS;
  }

  @Override
  public CoreSection read(SectionReader values) {
    return CoreSection.read(values);
  }

  @Override
  public List<String> aboutWorkers() {
    return List.of("core.weak-workers");
  }

  @Override
  public boolean excludesScheduler(Draft run) {
    return !run.hasDefault("core.width") || !run.hasDefault("core.layers");
  }

  @Override
  public List<Choice> asked(RunConfig config, Facts facts) {
    CoreSection core = CoreSection.of(config);
    if (!core.hasWeakWorkers()) {
      return core.enabled() ? List.of(CoreChoice.CORE) : List.of();
    }
    return core.enabled()
        ? List.of(CoreChoice.CORE_ONLY, SharedModelKind.PARTIAL)
        : List.of(CoreChoice.CORE_ONLY);
  }

  @Override
  public List<UnusedKeys.Rule> conditions() {
    return List.of(
        new UnusedKeys.Rule(
            "core.training", "core.width or core.layers", c -> CoreSection.of(c).enabled()));
  }

  @Override
  public boolean trainsParts(RunConfig config) {
    return CoreSection.of(config).enabled();
  }

  @Override
  public Optional<Engine> engine(Engine.Setup setup) {
    return setup.plan().engine() instanceof CoreChoice
        ? Optional.of(new CoreEngine(setup))
        : Optional.empty();
  }
}
