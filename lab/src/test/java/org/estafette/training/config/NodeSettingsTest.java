package org.estafette.training.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node may set for itself. */
final class NodeSettingsTest {
  private final List<String> cautions = new ArrayList<>();

  private static Map<String, String> settings(String pairs) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String pair : pairs.isEmpty() ? new String[0] : pairs.split(" ", -1)) {
      settings.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
    }
    return settings;
  }

  private static String sent(String run) {
    return ConfigWriter.renderForNodes(ConfigReader.read(null, settings(run)));
  }

  private RunConfig onNode(String run, String own) {
    return NodeSettings.resolve(
        ConfigReader.sent(sent(run)),
        ConfigReader.set(settings(own)),
        caution -> cautions.add(caution.text()));
  }

  @ParameterizedTest
  @CsvSource({
    "model.batch=1, 1, false",
    "model.batch=3, 3, false",
    "model.batch=12, 12, false",
    "model.batch=2 model.accumulate=6, 2, false",
    "model.accumulate=4, 3, false",
    "model.batch=5, 4, true",
    "model.batch=64, 12, true",
    "model.accumulate=64, 1, true",
    "model.batch=2 model.accumulate=2, 2, true"
  })
  void aStepShouldKeepItsSamples(String own, int batch, boolean says) {
    ModelSection model = onNode("model.batch=6 model.accumulate=2", own).model();
    assertThat(model.stepBatch()).isEqualTo(12);
    assertThat(model.batch()).isEqualTo(batch);
    assertThat(cautions).hasSize(says ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "seed=2",
        "tokens=5",
        "epochs=3",
        "workers.count=7",
        "shards.count=3",
        "model.context=32",
        "data.order=stored",
        "data.pack-tokens=9",
        "data.partition=by-source",
        "data.validation=0.5",
        "data.validation=other.txt",
        "data.max-bytes=1MB",
        "data.options.field=title",
        "inner.optimizer=clars",
        "inner.optimizer=entropy-sgd",
        "inner.gradient.source=zo-sgd",
        "checkpoint.keep=9"
      })
  void aKeyOfTheRunShouldKeepItsValueWithACaution(String own) {
    assertThat(onNode("", own).source()).isEqualTo(onNode("", "").source());
    assertThat(cautions).singleElement().asString().startsWith(own.replace("=", " = ") + " is not");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "inner.rate=0.5",
        "inner.optimizer=sgd",
        "exchange.codec=top-k",
        "exchange.codec=8-bit",
        "compute.threads=3",
        "model.recompute=true",
        "data.cache=mine",
        "data.path=mine data.field=title data.validation=0.2",
        "data.kind=my.Rows data.options.path=mine",
        "seed=1 checkpoint.every=60s"
      })
  void shouldTakeWhatCannotChangeTheRunsSamples(String own) {
    RunConfig node = onNode("", own);
    settings(own)
        .forEach((key, value) ->
            assertThat(node.source().getString("estafette." + key)).isEqualTo(value));
    assertThat(cautions).isEmpty();
  }

  @Test
  void nodesShouldNotBeSentTheEngine() {
    RunConfig config = ConfigReader.read(null, Map.of("engine", "torch", "device", "mps"));
    assertThat(ConfigWriter.renderForNodes(config)).doesNotContain("engine", "mps");
  }

  @Test
  void aCopyOfTheRunsDataShouldBeReadAsTheRunReadsIt() {
    RunConfig given = onNode("data.field=body", "data.path=copy data.field=title");
    RunConfig node =
        NodeSettings.withRunsData(
            given,
            ConfigReader.sent(sent("data.field=body")),
            caution -> cautions.add(caution.text()));
    assertThat(node.source().getString("estafette.data.field")).isEqualTo("body");
    assertThat(node.data().path()).isEqualTo("copy");
    assertThat(cautions).singleElement().asString().contains("data.field = title is not used");
  }

  @Test
  void shouldNotGoOnWithLessPrivacyThanItsOwnerAsksFor() {
    assertThatThrownBy(() -> onNode("strategy=sync", "privacy.secure-aggregation=true"))
        .hasMessageContaining("privacy.secure-aggregation = true (expected false, as in the run)");
  }

  /**
   * A node takes these from its coordinator. If a new key fails this test and can name a path, a
   * program or an address, declare it with {@link Scope#MACHINE}, or as a file of the run.
   */
  @Test
  void noTextFromTheCoordinatorShouldNameAnythingOnTheNode() {
    List<String> free = new ArrayList<>();
    List<String> files = new ArrayList<>();
    for (var e : ConfigReader.reference().getConfig("estafette").entrySet()) {
      String key = e.getKey();
      Scope scope = Reference.scope(key);
      if (scope == Scope.FILE) {
        files.add(key);
      } else if (scope != Scope.MACHINE
          && DeclaredKeys.KINDS.stream().noneMatch(kind -> kind.key().equals(key))
          && (DeclaredKeys.accepts(key, "/some/path") || takesListOfText(key))) {
        free.add(key);
      }
    }
    // Each of these is a Part of the manifest.
    assertThat(files)
        .containsExactlyInAnyOrder(
            "model.init",
            "model.adapter",
            "data.tokenizer",
            "data.latent.flow",
            "data.path",
            "data.validation");
    assertThat(free)
        .containsExactlyInAnyOrder(
            "data.chat-date",
            "data.chat-template",
            "data.encoding",
            "data.field",
            "data.fields",
            "data.position",
            "data.reading",
            "data.table.categorical",
            "data.table.ignore",
            "data.table.label",
            "data.table.missing",
            "data.table.modalities",
            "data.table.schema",
            "data.tokenizer-for",
            "loss.adapter-digest",
            "mailbox",
            "model.digest",
            "model.lora.config",
            "model.lora.targets",
            "model.lora.tokens",
            "model.pretrained.config",
            "model.process.tensors",
            "paths.modules",
            "paths.router",
            "privacy.personal",
            "topology.places",
            "strategy");
  }

  private static boolean takesListOfText(String key) {
    try {
      ConfigReader.read(null, Map.of(key, "[\"/some/path\"]"));
      return true;
    } catch (ConfigException e) {
      return false;
    }
  }
}
