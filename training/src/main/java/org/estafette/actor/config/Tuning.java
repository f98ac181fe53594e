package org.estafette.actor.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.estafette.algorithm.method.Option;

/**
 * Applies {@link TuningRules} to the keys that the user left open. The defaults of the reference
 * configuration are those of the first release, so that files written for it keep their meaning.
 */
final class Tuning {
  static final Option<String> MODE =
      Option.choice(
          "tuning",
          "auto",
          List.of("auto", "on", "off"),
          "Choose optimizer, local steps and merging where they are not set (docs/tuning.md):"
              + " \"on\", \"off\", or \"auto\", which is on without a file.");

  private static final String ROOT = "estafette.";
  private static final String KEY = ROOT + "tuning";
  private static final String COUNT = ROOT + TuningRules.COUNT;

  /** Begins the origin of a chosen value, which goes on with the reason. */
  private static final String CHOSEN = "chosen by tuning";

  /** Begins the origin of {@code tuning = off} if a file is the only reason for it. */
  private static final String OFFER = "a file keeps the defaults; tuning = on would choose ";

  private static final String SCALING = "schedule.scaling";

  /** What earlier releases chose for a fine-tune; the weight is still chosen for some. */
  private static final Config FORMER =
      ConfigFactory.parseString("estafette { outer.weight = by-steps, inner.beta1 = 0.6 }");

  /** Where a joining node finds values that the first release does not know. */
  private static final String SENT = ROOT + "tuned";

  /** Where a configuration comes from, which decides what {@code tuning = auto} means. */
  enum Source {
    /** A new run without a file: tuned. */
    SETTINGS,
    /** A new run from a file: tuned only if it says so. */
    FILE,
    /** A run that has begun: nothing is chosen anew. */
    RUN
  }

  private Tuning() {}

  /**
   * The values that tuning puts over a configuration, with {@code tuning} resolved to on or off.
   *
   * @param given the user's configuration, resolved, with the reference as its fallback
   * @param typed the part of it that is from the command line
   */
  static Config choose(Config given, Config typed, Source source) {
    String tuning = new SectionReader(given.getConfig("estafette")).get(MODE);
    boolean on = tuning.equals("on") || (tuning.equals("auto") && source == Source.SETTINGS);
    // "auto" is resolved even without tuning; other nodes and the run's folder get a number.
    Config counted = automaticSteps(given);
    Config all = counted.withFallback(given);
    Predicate<String> open = key -> Reference.isOwn(all, ROOT + key);
    Config steering = counted.isEmpty() ? typed : typed.withoutPath(COUNT);
    if (on && source != Source.RUN) {
      return apply(TuningRules.ALL, new TuningDraft(all, steering, open, true))
          .withFallback(counted)
          .withValue(KEY, ConfigValueFactory.fromAnyRef("on"));
    }
    ConfigValue state =
        ConfigValueFactory.fromAnyRef(
            on ? "on" : "off", given.getValue(KEY).origin().description());
    if (tuning.equals("auto") && source == Source.FILE) {
      state = offer(all, steering, open);
    }
    if (source != Source.RUN) {
      TuningDraft run = new TuningDraft(all, steering, open, true);
      counted = apply(List.of(TuningRules.OPTIMIZER_OF_SCHEDULE), run).withFallback(counted);
    }
    return counted.withValue(KEY, state);
  }

  private static Config apply(List<TuningRule> rules, TuningDraft run) {
    for (TuningRule rule : rules) {
      if (run.isOpen(rule.key()) && rule.applies().test(run)) {
        run.choose(rule.key(), ConfigValueFactory.fromAnyRef(rule.value().apply(run), mark(rule)));
      }
    }
    return run.chosen();
  }

  private static String mark(TuningRule rule) {
    return rule.reason().isEmpty() ? CHOSEN : CHOSEN + ": " + rule.reason();
  }

  private static Config automaticSteps(Config given) {
    if (!isAuto(given, COUNT)) {
      return ConfigFactory.empty();
    }
    Predicate<String> open = key -> isAuto(given, ROOT + key);
    return apply(
        TuningRules.SHORT_ROUNDS, new TuningDraft(given, ConfigFactory.empty(), open, true));
  }

  private static boolean isAuto(Config config, String path) {
    return config.hasPath(path) && config.getAnyRef(path).equals("auto");
  }

  /** The value "off", whose origin lists the main choices that "on" would bring. */
  private static ConfigValue offer(Config all, Config typed, Predicate<String> open) {
    Config asked = all.withValue(KEY, ConfigValueFactory.fromAnyRef("on"));
    TuningDraft run = new TuningDraft(asked, typed, open, true);
    Config choices = apply(TuningRules.ALL, run);
    String offer =
        TuningRules.ALL.stream()
            .filter(rule -> !rule.reason().isEmpty())
            .map(TuningRule::key)
            .distinct()
            // External processes bring their own optimizers.
            .filter(key -> !key.startsWith("inner.") || !run.is("model.kind", "process"))
            .filter(key -> choices.hasPath(ROOT + key) && !same(choices, all, ROOT + key))
            .map(key -> key + " = " + run.text(key))
            .collect(Collectors.joining(", "));
    return ConfigValueFactory.fromAnyRef("off", offer.isEmpty() ? "a file" : OFFER + offer);
  }

  /** What {@code tuning = on} would change, for a file that does not mention tuning. */
  static List<String> offers(Config all) {
    String origin = all.getValue(KEY).origin().description();
    return origin.startsWith(OFFER) ? List.of(origin) : List.of();
  }

  /** What a run of this strategy, size and model gets if nothing else is set. */
  static Config usual(Config config) {
    Config given = Reference.CONFIG;
    for (String kept : List.of("strategy", "workers", "model", "stages")) {
      given = config.withOnlyPath(ROOT + kept).withFallback(given);
    }
    return apply(TuningRules.ALL, new TuningDraft(given, ConfigFactory.empty(), key -> true, true));
  }

  /**
   * The paths of a complete configuration whose values were chosen for the run. A run's folder does
   * not record that, so a value counts as chosen if it is the usual choice.
   */
  static Set<String> chosenKeys(Config all) {
    Set<String> paths = new TreeSet<>();
    if (all.hasPath(KEY) && all.getString(KEY).equals("on")) {
      boolean fineTunes =
          new SectionReader(all.getConfig("estafette")).get(ModelSection.FINE_TUNING);
      Config usual = usual(all);
      usual.entrySet().stream()
          .map(Map.Entry::getKey)
          .filter(path -> same(all, usual, path) || (fineTunes && same(all, FORMER, path)))
          .filter(path -> !ConfigReader.isTyped(all.getValue(path)))
          .forEach(paths::add);
    }
    return paths;
  }

  /** Whether tuning has just chosen this value. */
  static boolean isChosen(ConfigValue value) {
    return value.origin().description().startsWith(CHOSEN);
  }

  /**
   * The chosen settings, each with its reason.
   *
   * @param usualToo false for only those that the user's settings have led to
   */
  static List<String> reasons(Config all, boolean usualToo) {
    Config usual = usual(all);
    Set<String> recorded = chosenKeys(all);
    List<String> lines = new ArrayList<>();
    for (TuningRule rule : TuningRules.ALL) {
      String path = ROOT + rule.key();
      ConfigValue value = all.getValue(path);
      ConfigValue marked =
          !isChosen(value) && recorded.contains(path) ? usual.getValue(path) : value;
      boolean wanted =
          usualToo
              || !usual.hasPath(path)
              || !usual.getValue(path).origin().description().equals(mark(rule));
      if (wanted && !rule.reason().isEmpty() && marked.origin().description().equals(mark(rule))) {
        lines.add(rule.key() + " = " + value.unwrapped() + ": " + rule.reason());
      }
    }
    return lines;
  }

  /**
   * Values that replace the choices of a run that has begun, where new settings leave them
   * unsuitable: Muon's rate for another optimizer, overlap for another strategy. More workers
   * change nothing, so that the learning rate does not jump.
   *
   * @param run its configuration, with the reference as its fallback
   * @param changes the settings that differ from it
   */
  static Config refit(Config run, Config changes) {
    Set<String> chosen = chosenKeys(run);
    Config typed = changes.withoutPath(ROOT + "workers").withoutPath(ROOT + "model");
    if (chosen.isEmpty() || typed.entrySet().isEmpty()) {
      return ConfigFactory.empty();
    }
    Config base = run;
    for (String path : chosen) {
      base = base.withValue(path, Reference.CONFIG.getValue(path));
    }
    Config rest = base;
    // A key with its default's value was left open: a folder lists them all.
    // A run that has begun without a scaled rate keeps the weights that go with that.
    Predicate<String> wasOpen =
        key ->
            same(rest, Reference.CONFIG, ROOT + key)
                && (!key.equals(SCALING) || chosen.contains(ROOT + SCALING));
    Config before =
        apply(TuningRules.ALL, new TuningDraft(rest, ConfigFactory.empty(), wasOpen, false));
    Config after =
        apply(
            TuningRules.ALL,
            new TuningDraft(
                typed.withFallback(rest),
                typed,
                wasOpen.and(key -> !typed.hasPath(ROOT + key)),
                false));
    Config fitted = ConfigFactory.empty();
    for (String path : chosen) {
      if (before.hasPath(path) && !same(before, after, path)) {
        fitted = fitted.withValue(path, after.withFallback(Reference.CONFIG).getValue(path));
      }
    }
    return fitted;
  }

  private static boolean same(Config a, Config b, String path) {
    return a.hasPath(path) && b.hasPath(path) && a.getValue(path).equals(b.getValue(path));
  }

  /**
   * Moves chosen values to their own section, which joining nodes of the first release ignore. They
   * still get the form of a relay, as all nodes must relay alike.
   */
  static Config isolateChoices(Config sent) {
    Config choices =
        usual(sent.withoutPath(ROOT + "strategy"))
            .withValue(ROOT + "compute.precision", ConfigValueFactory.fromAnyRef("auto"));
    Config rest = sent;
    for (Map.Entry<String, ConfigValue> e : sent.entrySet()) {
      if (same(choices, sent, e.getKey())) {
        rest =
            rest.withoutPath(e.getKey())
                .withValue(SENT + e.getKey().substring("estafette".length()), e.getValue());
      }
    }
    if (rest.hasPath(SENT + ".exchange.overlap")) {
      // Workers on those nodes may get prefetched rounds too, and need the buffers.
      rest = rest.withValue(ROOT + "exchange.overlap", ConfigValueFactory.fromAnyRef(true));
    }
    return rest.withValue(KEY, ConfigValueFactory.fromAnyRef("off"));
  }

  /** The reverse of {@link #isolateChoices}. */
  static Config mergeChoices(Config sent) {
    return sent.hasPath(SENT)
        ? sent.getConfig(SENT)
            .atPath("estafette")
            .withFallback(sent.withoutPath(SENT))
            .withValue(KEY, ConfigValueFactory.fromAnyRef("on"))
        : sent;
  }
}
