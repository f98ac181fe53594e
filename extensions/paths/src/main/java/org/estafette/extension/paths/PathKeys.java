package org.estafette.extension.paths;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.function.Predicate;
import org.estafette.algorithm.path.PathShape;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.rule.Draft;
import org.estafette.training.config.rule.RuleProvider;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feature.paths.PathChoice;
import org.estafette.training.feature.paths.PathsSection;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.PlanExtension;
import org.estafette.training.plan.UnusedKeys;

/** The keys of paths, and what they mean for tuning and for the plan. */
@AutoService({SectionProvider.class, RuleProvider.class, PlanExtension.class})
public final class PathKeys implements SectionProvider, RuleProvider, PlanExtension {
  @Override
  public Keys keys() {
    return PathsSection.KEYS;
  }

  @Override
  public PathsSection read(SectionReader values) {
    return PathsSection.read(values);
  }

  @Override
  public int shards(SectionReader values, int usual) {
    return read(values).shape().map(PathShape::paths).orElse(usual);
  }

  @Override
  public List<String> aboutMachines() {
    return List.of("paths.servers");
  }

  @Override
  public boolean hasOwnWeights(Draft run) {
    return read(run.values()).enabled();
  }

  @Override
  public List<Choice> asked(RunConfig config, Facts facts) {
    return PathsSection.of(config).enabled()
        ? List.of(PathChoice.MODULES, PathChoice.ROUTED)
        : List.of();
  }

  @Override
  public List<UnusedKeys.Rule> conditions() {
    Predicate<RunConfig> on = c -> PathsSection.of(c).enabled();
    String routed = "no --paths, whose router makes the shards";
    return List.of(
        new UnusedKeys.Rule("paths.", "--paths", on),
        new UnusedKeys.Rule(
            "paths.patience", "paths.servers", c -> PathsSection.of(c).servers() > 0),
        new UnusedKeys.Rule("shards.", routed, on.negate()),
        new UnusedKeys.Rule("data.partition", routed, on.negate()),
        new UnusedKeys.Rule(
            "guard.outliers", "no --paths, whose pushes differ by design", on.negate()));
  }

  @Override
  public void requireSingleModel(RunConfig config, String option) {
    if (PathsSection.of(config).enabled()) {
      throw new ConfigException(
          option
              + " with --paths (expected one model, such as a path that `checkpoint export --path"
              + " P` has written)");
    }
  }

  @Override
  public List<String> exportOptions(RunConfig config) {
    return PathsSection.of(config).enabled() ? List.of("--path", "0") : List.of();
  }
}
