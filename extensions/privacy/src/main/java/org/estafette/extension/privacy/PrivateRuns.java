package org.estafette.extension.privacy;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.estafette.algorithm.privacy.PrivacyAccount.Rounds;
import org.estafette.memory.Layout;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.rule.Draft;
import org.estafette.training.config.rule.Rule;
import org.estafette.training.config.rule.RuleProvider;
import org.estafette.training.config.section.FilesSection;
import org.estafette.training.exchange.Protection;
import org.estafette.training.feature.privacy.ConfiguredPrivacy;
import org.estafette.training.feature.privacy.EarlierSpending;
import org.estafette.training.feature.privacy.PrivacyChoice;
import org.estafette.training.feature.privacy.PrivacyLedger;
import org.estafette.training.feature.privacy.PrivacySection;
import org.estafette.training.feature.privacy.PrivateResume;
import org.estafette.training.migration.folder.FolderUpgrade;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.PlanExtension;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.plan.UnusedKeys;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunExtension;

/** Gives a private run its keys, its plan, its protection and its account. */
@AutoService({
  SectionProvider.class,
  FilesSection.Secrecy.class,
  RuleProvider.class,
  PlanExtension.class,
  RunExtension.class,
  FolderUpgrade.Part.class
})
public final class PrivateRuns
    implements SectionProvider,
        FilesSection.Secrecy,
        RuleProvider,
        PlanExtension,
        RunExtension,
        FolderUpgrade.Part {
  @Override
  public Keys keys() {
    return PrivacySection.KEYS;
  }

  @Override
  public PrivacySection read(SectionReader values) {
    return PrivacySection.read(values);
  }

  @Override
  public List<String> aboutWorkers() {
    return List.of("privacy");
  }

  @Override
  public List<String> aboutMachines() {
    return List.of("privacy");
  }

  @Override
  public List<String> withoutGuests() {
    return List.of();
  }

  @Override
  public boolean mustAgree(String key) {
    return key.startsWith("privacy.");
  }

  @Override
  public String condition() {
    return "the run has differential privacy or secure aggregation";
  }

  @Override
  public boolean withholdsData(SectionReader values) {
    PrivacySection keys = read(values);
    return keys.differentiallyPrivate() || keys.masked();
  }

  @Override
  public List<Rule> firstTuning() {
    return List.of(
        Rule.keep(
                "local-steps.count",
                run -> read(run.values()).differentiallyPrivate(),
                "every round adds noise for privacy")
            .listed(),
        Rule.keep(
                "local-steps.schedule",
                run -> read(run.values()).differentiallyPrivate(),
                "the noise is planned for equal rounds")
            .listed(),
        Rule.keep(
                "exchange.codec",
                run -> read(run.values()).masked(),
                "secure aggregation cannot use compressed updates")
            .listed());
  }

  @Override
  public boolean needsMean(Draft run) {
    return withholdsData(run.values());
  }

  @Override
  public List<Choice> asked(RunConfig config, Facts facts) {
    PrivacySection keys = PrivacySection.of(config);
    return Stream.of(PrivacyChoice.values())
        .filter(measure ->
            switch (measure) {
              case NOISE -> keys.differentiallyPrivate();
              case MASKS -> keys.masked();
              case PERSONAL -> !keys.personal().isEmpty();
            })
        .map(Choice.class::cast)
        .toList();
  }

  @Override
  public Optional<String> budget(RunConfig config) {
    return spendsBudget(config) ? Optional.of("the privacy budget") : Optional.empty();
  }

  @Override
  public Optional<String> protectingSettings() {
    return Optional.of("the privacy settings");
  }

  private boolean spendsBudget(RunConfig config) {
    return PrivacySection.of(config).differentiallyPrivate();
  }

  @Override
  public List<UnusedKeys.Rule> conditions() {
    return Stream.concat(
            Stream.of("clip", "delta", "noise", "sampling")
                .map(key ->
                    new UnusedKeys.Rule("privacy." + key, "privacy.epsilon", this::spendsBudget)),
            Stream.of(
                new UnusedKeys.Rule(
                    "privacy.range",
                    "privacy.secure-aggregation",
                    c -> PrivacySection.of(c).masked())))
        .toList();
  }

  @Override
  public Optional<Protection> protection(RunPlan plan, Layout layout, LongSupplier steps) {
    return Optional.of(new ConfiguredPrivacy(plan, layout, steps));
  }

  @Override
  public void checkRecords(RunFolder folder, RunConfig now) throws IOException {
    PrivateResume.check(folder, now);
  }

  @Override
  public Map<Path, String> upgraded(RunFolder folder) throws IOException {
    List<Rounds> unrecorded = EarlierSpending.unrecorded(folder);
    PrivacyLedger ledger = new PrivacyLedger(folder);
    return unrecorded.isEmpty()
        ? Map.of()
        : Map.of(
            ledger.file(), PrivacyLedger.lines(ledger.read()) + PrivacyLedger.lines(unrecorded));
  }
}
