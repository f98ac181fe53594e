package org.estafette.training.config.rule;

import static org.estafette.training.config.setting.Settings.ROOT;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.section.RunKeys;
import org.estafette.training.config.setting.Reason;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/** Decides whether {@link TuningRules} apply, and recognises their choices in a resumed run. */
public final class Tuning {
  private static final String KEY = RunKeys.TUNING.name();

  private static final String SCALING = "schedule.scaling";

  private static final Reason UNSUITED =
      new Reason(
          Reason.Kind.TUNING_DETAIL, "the run's earlier choice does not suit the new settings");

  private static final Situation BEGUN_RUN = new Situation(Settings.NONE, Set.of(), Known.NOTHING);

  private Tuning() {}

  static boolean isOn(Draft run) {
    return run.is(KEY, "on") || (run.isNew() && !run.is(KEY, "off"));
  }

  /** The main choices of tuning, in the order in which they were made. */
  public static List<Setting> choices(Settings all) {
    return all.tree().getString(ROOT + KEY).equals("on") ? listed(all) : List.of();
  }

  /** The {@link #choices} that the user's settings have led to. */
  public static List<Setting> unusualChoices(Settings all) {
    Settings usual = usual(all.tree(), rulesOf(all.tree()));
    return choices(all).stream()
        .filter(
            s -> !usual.has(s.key()) || !Objects.equals(usual.get(s.key()).reason(), s.reason()))
        .toList();
  }

  private static List<Setting> listed(Settings settings) {
    Draft run = new Draft(Situation.NEW_RUN, settings);
    return Stream.concat(
            Stream.of(CrowdRules.ACCUMULATION),
            TuningRules.ALL.stream().filter(rule -> rule.kind() == Reason.Kind.TUNING))
        .flatMap(rule ->
            settings
                .in(rule.key())
                .filter(s -> s.is(rule.kind()) && rule.reasonIn(run).equals(s.reason())))
        .toList();
  }

  /** What a run of this strategy, size and model gets if nothing else is set. */
  private static Settings usual(Config config, List<Rule> rules) {
    Config given = ConfigFactory.empty();
    List<String> shaping = new ArrayList<>(List.of("strategy", "workers", "model"));
    Extensions.all(RuleProvider.class).forEach(other -> shaping.addAll(other.shapingSections()));
    for (String kept : shaping) {
      given = config.withOnlyPath(ROOT + kept).withFallback(given);
    }
    return Draft.apply(rules, Situation.NEW_RUN, Settings.of(given, Source.DEFAULT));
  }

  /** The rules that suit the weights that a run has. */
  private static List<Rule> rulesOf(Config run) {
    String weight = ROOT + CrowdRules.WEIGHT;
    return run.hasPath(weight) && run.getAnyRef(weight).equals(CrowdRules.BY_AGREEMENT)
        ? TuningRules.ALL
        : TuningRules.WITHOUT_CROWDS;
  }

  /**
   * Gives tuning's reasons to those values of a begun run or a coordinator that are the usual
   * choice.
   *
   * @param all with the defaults
   */
  public static Settings recognise(Settings all) {
    Config tree = all.tree();
    if (!tree.hasPath(ROOT + KEY) || !tree.getAnyRef(ROOT + KEY).equals("on")) {
      return all;
    }

    Settings known = all;
    for (Setting choice : usual(tree, rulesOf(tree)).all().toList()) {
      Setting s = all.get(choice.key());
      if (s.reason() == null && s.source() != Source.USER && s.value().equals(choice.value())) {
        known =
            known
                .without(s.key())
                .with(new Setting(s.key(), s.value(), s.source(), choice.reason(), s.replaced()));
      }
    }
    return known;
  }

  /**
   * Values that replace the choices of a run that has begun, where new settings leave them
   * unsuitable: Muon's rate for another optimizer, overlap for another strategy. More workers
   * change nothing, so that the learning rate does not jump.
   *
   * @param run its settings, with the reference as their fallback
   * @param changes the settings that differ from it
   */
  public static Settings refit(Settings run, Settings changes) {
    Settings relevant = changes.without("workers").without("model");
    List<String> chosen =
        relevant.isEmpty()
            ? List.of()
            : recognise(run).all().filter(Setting::isTuned).map(Setting::key).toList();
    if (chosen.isEmpty()) {
      return Settings.NONE;
    }
    List<Rule> rules = rulesOf(run.tree());
    // A run's folder lists every key, so a key with its default value counts as open. A run that
    // began without a scaled learning rate keeps the weights that suit an unscaled one.
    Settings fixed =
        Settings.of(run.tree(), Source.BEGUN_RUN)
            .filter(s ->
                !chosen.contains(s.key())
                    && ((s.key().equals(SCALING) && rules.equals(TuningRules.WITHOUT_CROWDS))
                        || !same(run.tree(), Reference.CONFIG, s.key())));
    Settings before = Draft.apply(rules, BEGUN_RUN, fixed);
    Settings after = Draft.apply(rules, BEGUN_RUN, relevant.over(fixed));
    Settings fitted = Settings.NONE;
    for (String key : chosen) {
      if (before.has(key) && !relevant.has(key) && !same(before.tree(), after.tree(), key)) {
        fitted =
            after.has(key)
                ? fitted.with(after.get(key))
                : fitted.withChosen(key, Reference.CONFIG.getAnyRef(ROOT + key), UNSUITED);
      }
    }
    return fitted;
  }

  private static boolean same(Config a, Config b, String key) {
    String path = ROOT + key;
    return a.hasPath(path) && b.hasPath(path) && a.getValue(path).equals(b.getValue(path));
  }
}
