package org.estafette.training.config.rule;

import static org.estafette.training.config.setting.Settings.ROOT;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.section.RunKeys;
import org.estafette.training.config.setting.Reason;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/**
 * Decides whether {@link TuningRules} apply, and recognises their choices in a run that has begun.
 * The defaults of the reference configuration are those of the first release, so that files written
 * for it keep their meaning.
 */
public final class Tuning {
  private static final String KEY = RunKeys.TUNING.name();

  /** The run's folder and other nodes get "on" or "off". */
  static final List<Rule> STATE =
      List.of(
          Rule.replace(
              KEY,
              run -> !run.is(KEY, state(run)),
              Tuning::state,
              "unless you set it, tuning is on for a new run without a file"));

  /** Switches tuning on, to see what it would choose. */
  public static final Settings FOR_COMPARISON =
      Settings.NONE.withDerived(KEY, "on", "for comparison");

  private static final String SCALING = "schedule.scaling";

  /** What earlier releases chose for a fine-tune; the weight is still chosen for some. */
  private static final Config FORMER =
      ConfigFactory.parseString("estafette { outer.weight = by-steps, inner.beta1 = 0.6 }");

  private static final Reason FORMER_CHOICE =
      new Reason(Reason.Kind.TUNING_DETAIL, "a usual choice for a fine-tune");
  private static final Reason UNSUITED =
      new Reason(
          Reason.Kind.TUNING_DETAIL, "the run's earlier choice does not suit the new settings");

  private static final Situation BEGUN_RUN =
      new Situation(Settings.NONE, false, Set.of(), Known.NOTHING);

  /** Where a joining node finds values that the first release does not know. */
  private static final String SENT = ROOT + "tuned";

  /**
   * Earlier releases refuse overlap in synchronous rounds, but ignore a key that they do not know.
   */
  private static final String SENT_SYNC_OVERLAP = ROOT + "exchange.sync-overlap";

  private static final String SENT_WEIGHT = SENT + "." + CrowdRules.WEIGHT;
  private static final ConfigValue AGREEMENT_AS_NUMBER =
      ConfigValueFactory.fromAnyRef(ServerPlan.BY_AGREEMENT);

  private Tuning() {}

  static boolean isOn(Draft run) {
    String mode = run.values().get(RunKeys.TUNING);
    return mode.equals("on") || (mode.equals("auto") && run.isNew() && !run.situation().hasFile());
  }

  private static String state(Draft run) {
    return isOn(run) ? "on" : "off";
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
    return TuningRules.ALL.stream()
        .flatMap(rule ->
            settings
                .in(rule.key())
                .filter(s -> s.is(Reason.Kind.TUNING) && rule.reasonIn(run).equals(s.reason())))
        .toList();
  }

  /** Whether tuning is off although the user has not said so. */
  public static boolean isOffUnasked(Settings all) {
    return all.get(KEY).source() == Source.RULE && all.tree().getString(ROOT + KEY).equals("off");
  }

  /**
   * What {@code tuning = on} would change, for a file that does not mention tuning.
   *
   * @param tuned what the rules choose with {@link #FOR_COMPARISON}
   */
  public static Optional<String> offer(Settings all, Settings tuned) {
    boolean script = all.tree().getAnyRef(ROOT + "model.kind").equals("process");
    String offer =
        TuningRules.ALL.stream()
            .filter(rule -> rule.kind() == Reason.Kind.TUNING)
            .map(Rule::key)
            .distinct()
            // A script brings its own optimizer.
            .filter(key -> !script || !key.startsWith("inner."))
            .flatMap(tuned::in)
            .filter(s -> s.isTuned() && !same(tuned.tree(), all.tree(), s.key()))
            .map(s -> s.key() + " = " + s.value().unwrapped())
            .collect(Collectors.joining(", "));
    return offer.isEmpty()
        ? Optional.empty()
        : Optional.of("a file keeps the defaults; tuning = on would choose " + offer);
  }

  /** What a run of this strategy, size and model gets if nothing else is set. */
  private static Settings usual(Config config, List<Rule> rules) {
    Config given = ConfigFactory.empty();
    for (String kept : List.of("strategy", "workers", "model", "stages")) {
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
   * Gives tuning's reasons to those values of a file, a begun run or a coordinator that are the
   * usual choice. Earlier releases neither recorded nor sent who chose a value.
   *
   * @param all with the defaults
   */
  public static Settings recognise(Settings all) {
    Config tree = all.tree();
    if (!tree.hasPath(ROOT + KEY) || !tree.getAnyRef(ROOT + KEY).equals("on")) {
      return all;
    }
    boolean fineTunes = DeclaredKeys.reader(tree).get(ModelSection.FINE_TUNING);
    Settings known = all;
    for (Setting choice : usual(tree, rulesOf(tree)).all().toList()) {
      Setting s = all.get(choice.key());
      boolean usual = s.value().equals(choice.value());
      if (s.reason() == null
          && !s.source().isTyped()
          && (usual || (fineTunes && same(tree, FORMER, s.key())))) {
        known =
            known
                .without(s.key())
                .with(
                    new Setting(
                        s.key(),
                        s.value(),
                        s.source(),
                        usual ? choice.reason() : FORMER_CHOICE,
                        s.replaced()));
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
    // A file that changes a run steers the choices as the command line does.
    Settings typed = Settings.of(changes.without("workers").without("model").tree(), Source.SET);
    List<String> chosen =
        typed.isEmpty()
            ? List.of()
            : recognise(run).all().filter(Setting::isTuned).map(Setting::key).toList();
    if (chosen.isEmpty()) {
      return Settings.NONE;
    }
    List<Rule> rules = rulesOf(run.tree());
    // A key with its default's value was left open: a folder lists them all.
    // A run that has begun without a scaled rate keeps the weights that go with that.
    Settings fixed =
        Settings.of(run.tree(), Source.BEGUN_RUN)
            .filter(s ->
                !chosen.contains(s.key())
                    && ((s.key().equals(SCALING) && rules.equals(TuningRules.WITHOUT_CROWDS))
                        || !same(run.tree(), Reference.CONFIG, s.key())));
    Settings before = Draft.apply(rules, BEGUN_RUN, fixed);
    Settings after = Draft.apply(rules, BEGUN_RUN, typed.over(fixed));
    Settings fitted = Settings.NONE;
    for (String key : chosen) {
      if (before.has(key) && !typed.has(key) && !same(before.tree(), after.tree(), key)) {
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

  /**
   * Moves chosen values to their own section, which joining nodes of the first release ignore. They
   * still get the form of a relay, as all nodes must relay alike.
   */
  public static Config isolateChoices(Config sent) {
    Settings choices =
        usual(sent.withoutPath(ROOT + "strategy"), rulesOf(sent))
            .withDerived("compute.precision", "auto", TuningRules.FASTEST_PRECISION);
    Config rest = sent;
    for (String key : choices.all().map(Setting::key).toList()) {
      if (same(choices.tree(), sent, key)) {
        rest = rest.withoutPath(ROOT + key).withValue(SENT + "." + key, sent.getValue(ROOT + key));
      }
    }
    if (rulesOf(sent).equals(TuningRules.ALL)) {
      // Only the coordinator weighs, and earlier releases would refuse the name, but not its
      // number.
      rest = rest.withoutPath(ROOT + CrowdRules.WEIGHT).withValue(SENT_WEIGHT, AGREEMENT_AS_NUMBER);
    }
    String overlap = ROOT + "exchange.overlap";
    if (sent.hasPath(ROOT + "strategy")
        && sent.getString(ROOT + "strategy").equals("sync")
        && sent.hasPath(overlap)
        && sent.getString(overlap).equals("auto")) {
      rest =
          rest.withoutPath(overlap)
              .withoutPath(SENT + ".exchange.overlap")
              .withValue(SENT_SYNC_OVERLAP, sent.getValue(overlap));
    } else if (rest.hasPath(SENT + ".exchange.overlap")) {
      // Workers on those nodes may get prefetched rounds too, and need the buffers.
      rest = rest.withValue(overlap, ConfigValueFactory.fromAnyRef(true));
    }
    return rest.withValue(ROOT + KEY, ConfigValueFactory.fromAnyRef("off"));
  }

  /** The reverse of {@link #isolateChoices}. */
  public static Config mergeChoices(Config received) {
    Config sent =
        received.hasPath(SENT_WEIGHT) && received.getValue(SENT_WEIGHT).equals(AGREEMENT_AS_NUMBER)
            ? received.withValue(
                SENT_WEIGHT, ConfigValueFactory.fromAnyRef(CrowdRules.BY_AGREEMENT))
            : received;
    if (sent.hasPath(SENT_SYNC_OVERLAP)) {
      sent =
          sent.withValue(ROOT + "exchange.overlap", sent.getValue(SENT_SYNC_OVERLAP))
              .withoutPath(SENT_SYNC_OVERLAP);
    }
    return sent.hasPath(SENT)
        ? sent.getConfig(SENT)
            .atPath("estafette")
            .withFallback(sent.withoutPath(SENT))
            .withValue(ROOT + KEY, ConfigValueFactory.fromAnyRef("on"))
        : sent;
  }
}
