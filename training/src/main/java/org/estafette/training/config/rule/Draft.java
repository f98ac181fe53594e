package org.estafette.training.config.rule;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.reference.ChosenMethods;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.reference.ShortForms;
import org.estafette.training.config.section.WorkersSection;
import org.estafette.training.config.setting.Reason;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/**
 * What a {@link Rule} sees: the settings that were given, those chosen so far, the defaults for the
 * rest, and the facts. Keys are without {@code estafette.}.
 */
public final class Draft {
  private final Situation situation;
  private final Settings given;
  private Settings settings;
  private Config values;

  Draft(Situation situation, Settings given) {
    this.situation = situation;
    this.given = given;
    this.settings = given;
    this.values = ShortForms.expand(given.tree(), "s").withFallback(Reference.CONFIG);
  }

  /** Applies the rules in their order, and returns the given settings with what was chosen. */
  static Settings apply(List<Rule> rules, Situation situation, Settings given) {

    Draft run = new Draft(situation, given);
    for (Rule rule : rules) {
      if (rule.applies().test(run)) {
        run.choose(rule.key(), rule.value().apply(run), rule.reasonIn(run));
      }
    }
    return run.settings;
  }

  private void choose(String key, Object value, Reason reason) {
    settings = settings.withChosen(key, value, reason);
    values = values.withValue(Settings.ROOT + key, settings.get(key).value());
  }

  Situation situation() {
    return situation;
  }

  public boolean isNew() {
    return situation.begun() == null;
  }

  boolean has(Preset preset) {
    return situation.presets().contains(preset);
  }

  boolean hasModel() {
    return situation.known().model() != null && !has(Preset.FROM_SCRATCH);
  }

  /** Whether the {@link #model} begins with random weights. */
  boolean isFromScratch() {
    return situation.known().model() != null && has(Preset.FROM_SCRATCH);
  }

  Known.Model model() {
    return Objects.requireNonNull(situation.known().model());
  }

  public boolean hasData() {
    return situation.known().data() != null;
  }

  public Known.Data data() {
    return Objects.requireNonNull(situation.known().data());
  }

  public boolean hasMachine() {
    return situation.known().machine() != null;
  }

  public Known.Machine machine() {
    return Objects.requireNonNull(situation.known().machine());
  }

  /** Whether an earlier rule has chosen the key's present value. */
  public boolean isChosen(String key) {
    return settings.has(key) && settings.get(key).source() == Source.RULE;
  }

  /** Whether neither the user nor an earlier rule has set the key. */
  public boolean isOpen(String key) {
    return !settings.has(key);
  }

  /** Whether the key had a value before any rule, also as {@code outer.options.momentum}. */
  public boolean isGiven(String key) {
    return given.has(key) || given.has(ChosenMethods.asOption(key));
  }

  /** As {@link #isGiven}, but a value that a run has only saved does not count. */
  boolean isSet(String key) {
    return given.isSet(key);
  }

  public boolean is(String key, String value) {
    return values.hasPath(Settings.ROOT + key) && text(key).equals(value);
  }

  public boolean hasDefault(String key) {
    return is(key, String.valueOf(Reference.CONFIG.getAnyRef(Settings.ROOT + key)));
  }

  public String text(String key) {
    return String.valueOf(values.getAnyRef(Settings.ROOT + key));
  }

  /** Reads values with their checks and messages. */
  public SectionReader values() {
    return DeclaredKeys.reader(values);
  }

  public int workers() {
    return values().get(WorkersSection.COUNT);
  }

  public boolean hasStrategy(String name) {
    return values().text("strategy").equalsIgnoreCase(name);
  }

  boolean hasServer() {
    return !hasStrategy("relay") && !hasStrategy("gossip");
  }

  /** The method of that kind, with its own defaults for the options that are open. */
  MethodChoice method(MethodKind<?> kind, StrategyKind strategy) {
    Config all = values;
    for (var option : Reference.defaults(values).entrySet()) {
      if (isOpen(option.getKey().substring(Settings.ROOT.length()))) {
        all = all.withValue(option.getKey(), option.getValue());
      }
    }
    return kind.choose(DeclaredKeys.reader(all), strategy);
  }
}
