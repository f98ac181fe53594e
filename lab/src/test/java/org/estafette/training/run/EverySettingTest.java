package org.estafette.training.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.rule.Tuning;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.plan.UnusedKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Walks all keys of the sections in which tuning chooses: a setting changes only itself. */
final class EverySettingTest {
  private static final List<String> CANDIDATES =
      List.of(
          "0.25",
          "2",
          "false",
          "true",
          "reset",
          "polynomial",
          "tokens",
          "rmsprop",
          "none",
          "half",
          "double");

  /** All that a setting may change besides itself, unless it names a method. */
  private static final Map<String, Set<String>> FITS =
      Map.of(
          "inner.state", Set.of("local-steps.count"), "staleness.max", Set.of("exchange.overlap"));

  /** The keys that name a variant of a method, which then runs as published. */
  private static final Set<String> VARIANTS =
      Set.of(
          "outer.weight",
          "outer.averaging",
          "relay.asynchronous",
          "relay.overlap",
          "relay.trees",
          "relay.fill");

  private static final String NO_SCHEDULER = "schedule.scope";

  private static final List<MethodKind<?>> KINDS =
      List.of(
          MethodKind.INNER,
          MethodKind.GRADIENT,
          MethodKind.OUTER,
          MethodKind.AGGREGATION,
          MethodKind.LOCAL_STEPS,
          MethodKind.RELAY);

  /** A valid value other than the default for each key that does not name a method. */
  private static final Map<String, String> OTHER_VALUES = otherValues();

  private static Map<String, String> otherValues() {
    Config reference = ConfigReader.reference().getConfig("estafette");
    Map<String, String> values = new HashMap<>(Map.of("grace.together", "2"));
    reference.entrySet().stream()
        .map(Map.Entry::getKey)
        .filter(key -> key.matches("(inner|outer|local-steps|grace|staleness|relay)\\..*"))
        .filter(key -> KINDS.stream().noneMatch(kind -> kind.key().equals(key)))
        .forEach(key ->
            values.computeIfAbsent(
                key,
                k ->
                    CANDIDATES.stream()
                        .filter(value -> !value.equals(reference.getString(key)))
                        .filter(value -> isRead(Map.of("tuning", "off", key, value)))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no candidate suits " + key))));
    return values;
  }

  private static boolean isRead(Map<String, String> settings) {
    try {
      ConfigReader.read(null, settings);
      return true;
    } catch (ConfigException e) {
      return false;
    }
  }

  private static RunConfig checked(String settings) {
    Map<String, String> all = new HashMap<>(Map.of("workers.count", "5"));
    for (String pair : settings.split(" ", -1)) {
      all.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
    }
    RunConfig config = ConfigReader.read(null, all);
    if (config.withoutServer()) {
      ConfiguredPeers.check(config);
    } else {
      ConfiguredMethods.check(config);
    }
    ConfiguredMethods.checkRounds(config);
    return config;
  }

  /** Empty if the settings are refused: as a conflict with tuning, or else without it too. */
  private static Stream<RunConfig> accepted(String settings, SoftAssertions softly) {
    try {
      return Stream.of(checked(settings));
    } catch (ConfigException e) {
      if (!String.valueOf(e.getMessage())
          .matches(".*(the recipe adaptive has|async with outer.rule).*")) {
        softly.assertThatThrownBy(() -> checked(settings + " tuning=off"), settings + ": " + e);
      }
      return Stream.empty();
    }
  }

  private static Set<String> differences(RunConfig a, RunConfig b) {
    Config other = b.source().getConfig("estafette");
    Set<String> keys = new TreeSet<>();
    a.source().getConfig("estafette").entrySet().stream()
        .filter(e -> !e.getValue().equals(other.getValue(e.getKey())))
        .map(Map.Entry::getKey)
        .filter(key -> !key.equals(NO_SCHEDULER))
        // An option's default follows its method.
        .filter(key -> !a.hasDefault(key) || !b.hasDefault(key))
        .forEach(keys::add);
    return keys;
  }

  /** A setting that rules out weights by agreement brings all choices that go with the others. */
  private static RunConfig withSameWeights(RunConfig config, RunConfig plain) {
    return config.server().outer().byAgreement()
        ? plain
        : checked("strategy=" + plain.strategyKind() + " " + NO_SCHEDULER + "=shard");
  }

  private static String cautions(RunConfig config) {
    List<String> lines = new ArrayList<>();
    UnusedKeys.report(config, Notices.asLines(lines::add));
    return String.join("\n", lines);
  }

  @ParameterizedTest
  @CsvSource({
    "data.kind=text, model.lora.alpha=8, model.lora.rank=4",
    "data.kind=text, model.lora.targets=all, model.lora.rank=4",
    "data.kind=table, model.context=64, data.kind=text",
    "data.kind=images, model.context=64, data.kind=text",
    "data.kind=mixture, model.context=64, data.kind=text",
    "model.kind=process data.kind=process, data.path=book.txt, data.kind=text",
    "model.kind=process data.kind=process, data.tokenizer=folder, data.kind=text"
  })
  void aKeyShouldBeNamedOnlyIfItIsSetAndHasNoEffect(String run, String setting, String usingIt) {
    assertThat(cautions(checked(run))).isEmpty();
    assertThat(cautions(checked(run + " " + setting)))
        .contains("no effect in this run: " + setting.substring(0, setting.indexOf('=')));
    assertThat(cautions(checked(usingIt + " " + setting))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "relay"})
  void aKeyShouldChangeOnlyWhatMustFitItAndSaySo(String strategy) {
    RunConfig plain = checked("strategy=" + strategy);
    assertThat(cautions(plain)).as("nothing is chosen in vain").isEmpty();
    SoftAssertions softly = new SoftAssertions();
    OTHER_VALUES.forEach((key, value) ->
        accepted("strategy=" + strategy + " " + key + "=" + value, softly)
            .forEach(config -> {
              Set<String> others = differences(config, withSameWeights(config, plain));
              others.remove(key);
              softly.assertThat(others).as(key).isSubsetOf(FITS.getOrDefault(key, Set.of()));
              softly
                  .assertThat(config.server().outer().byAgreement())
                  .as(key + " keeps the scheduler")
                  .isEqualTo(
                      !VARIANTS.contains(key)
                          || (strategy.equals("relay")
                              ? key.startsWith("outer.av")
                              : key.startsWith("relay.")));
              for (String other : others) {
                softly
                    .assertThat(Tuning.choices(config.settings()))
                    .as(key)
                    .anyMatch(line -> line.toString().startsWith(other + " = "));
              }
              softly
                  .assertThat(cautions(config).contains(key))
                  .as(key + " is named")
                  .isEqualTo(UnusedKeys.isUnused(key, config));
            }));
    softly.assertAll();
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "relay"})
  void aMethodShouldChangeOnlyItsOwnSection(String strategy) {
    RunConfig plain = checked("strategy=" + strategy);
    SoftAssertions softly = new SoftAssertions();
    for (MethodKind<?> kind : KINDS) {
      String section = kind.key().substring(0, kind.key().indexOf('.') + 1);
      for (String name : kind.methods().names()) {
        accepted("strategy=" + strategy + " " + kind.key() + "=" + name, softly)
            .forEach(config ->
                softly
                    .assertThat(differences(config, withSameWeights(config, plain)))
                    .as(name)
                    // A method with a graph of its own is spared tuning's.
                    .filteredOn(key -> !key.equals("topology.kind") || config.ownGraph().isEmpty())
                    // Some optimizers exchange vectors that cannot be compressed.
                    .allMatch(key -> key.startsWith(section) || key.equals("exchange.codec")));
      }
    }
    softly.assertAll();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "outer.rule=delayed-nesterov outer.momentum=0.5 outer.period=3",
        "outer.rate=0.5",
        "local-steps.schedule=auto local-steps.dynamic=false",
        "local-steps.schedule=auto local-steps.least=10",
        "local-steps.count=8 local-steps.share=0.5",
        "inner.state=reset",
        "inner.optimizer=savic inner.global=true strategy=sync",
        "privacy.secure-aggregation=true strategy=sync",
        "grace.window=slack staleness.max=9",
        "relay.mix=0.6 strategy=relay workers.count=3"
      })
  void theChoicesShouldMakeUseOf(String settings) {
    assertThat(cautions(checked(settings))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "outer.tau=0.001, outer.tau",
    "outer.options.tau=0.5, outer.options.tau",
    "inner.optimizer=adamw inner.period=2, inner.period",
    "inner.optimizer=delta-sgd inner.rate=0.1, inner.rate",
    "grace.predictive=false, grace.predictive",
    "staleness.exponent=1, staleness.exponent",
    "outer.averaging=tokens, outer.averaging",
    "strategy=sync outer.weight=0.5, outer.weight",
    "strategy=sync staleness.max=3, staleness.max",
    "local-steps.schedule=fixed local-steps.dynamic=false, local-steps.dynamic",
    "model.kind=process inner.weight-decay=0, inner.weight-decay",
    "strategy=gossip gossip.method=qg inner.optimizer=sgd, inner.optimizer"
  })
  void aKeyWithoutEffectShouldBeNamed(String settings, String key) {
    assertThat(cautions(checked(settings))).contains("no effect in this run: " + key + " (needs");
  }

  @Test
  void aNodeShouldNameOnlyItsOwnKeysWithoutEffect() {
    String sent = ConfigWriter.renderForNodes(checked("model.kind=process inner.beta1=0.4"));

    assertThat(cautions(ConfigReader.joined(sent, Settings.NONE))).isEmpty();
    assertThat(cautions(ConfigReader.joined(sent, ConfigReader.set(Map.of("inner.rate", "0.5")))))
        .contains("no effect in this run: inner.rate (needs");
  }

  @ParameterizedTest
  @CsvSource({
    "outer.rule=sgd, 1",
    "outer.rule=fedbuff, 1",
    "outer.rule=delayed-nesterov, 2",
    "outer.rule=delayed-nesterov outer.momentum=0.9, 2",
    "outer.rule=nesterov outer.momentum=0.99, 2",
    "outer.rule=fedmom strategy=sync, 2",
    "outer.rule=delayed-nesterov outer.momentum=0.9 outer.rate=0.7, 7"
  })
  void theGainShouldSuitShortRoundsUnlessTheUserSetsIt(String settings, double gain) {
    RunConfig config = checked(settings);
    assertThat(ConfiguredMethods.gain(config)).isCloseTo(gain, within(1e-6));
  }

  @Test
  void aGossipMethodWithItsOwnOptimizerShouldNotBeCalledMuon() {
    assertThat(ConfiguredMethods.optimizerName(checked("strategy=gossip gossip.method=qg")))
        .isEqualTo("the optimizer of qg");
  }
}
