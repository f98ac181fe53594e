package org.estafette.extension.regions;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.rule.Draft;
import org.estafette.training.config.rule.Rule;
import org.estafette.training.config.rule.RuleProvider;
import org.estafette.training.config.rule.TuningRules;
import org.estafette.training.config.section.LocalStepsSection;
import org.estafette.training.feature.regions.RegionChoice;
import org.estafette.training.feature.regions.RegionsSection;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.PlanExtension;
import org.estafette.training.plan.UnusedKeys;

/** The keys of regions, and what they mean for tuning and for the plan. */
@AutoService({SectionProvider.class, RuleProvider.class, PlanExtension.class})
public final class RegionKeys implements SectionProvider, RuleProvider, PlanExtension {
  @Override
  public Keys keys() {
    return RegionsSection.KEYS;
  }

  @Override
  public RegionsSection read(SectionReader values) {
    return RegionsSection.read(values);
  }

  @Override
  public int shards(SectionReader values, int usual) {
    return values.text("shards.count").equals("auto")
        ? Math.max(usual, read(values).names().size())
        : usual;
  }

  @Override
  public String inWords(SectionReader values) {
    RegionsSection regions = read(values);
    return regions.enabled() ? ", regions " + String.join(",", regions.names()) : "";
  }

  @Override
  public List<String> aboutWorkers() {
    return List.of("regions", "simulation.regions");
  }

  @Override
  public List<String> aboutMachines() {
    return List.of("regions.names");
  }

  @Override
  public List<Rule> lastTuning() {
    return List.of(
        Rule.compute(
                "regions.pushes",
                run -> hasOwnWeights(run) && TuningRules.countsTokens(run),
                run ->
                    read(run.values())
                        .pushesFor(
                            TuningRules.steps(run), run.values().get(LocalStepsSection.COUNT)),
                "regions that seldom synchronize end at a higher loss")
            .listed());
  }

  @Override
  public boolean hasOwnWeights(Draft run) {
    return read(run.values()).servers();
  }

  @Override
  public List<Choice> asked(RunConfig config, Facts facts) {
    RegionsSection regions = RegionsSection.of(config);
    return regions.servers()
        ? List.of(regions.enabled() ? RegionChoice.REGIONS : RegionChoice.SIMULATED)
        : List.of();
  }

  @Override
  public List<UnusedKeys.Rule> conditions() {
    return List.of(
        new UnusedKeys.Rule("regions.", "--regions", c -> RegionsSection.of(c).servers()));
  }
}
