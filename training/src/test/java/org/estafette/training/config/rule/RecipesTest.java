package org.estafette.training.config.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.RunKeys;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RecipesTest {
  @TempDir Path dir;

  private static Map<String, String> pairs(String settings) {
    Map<String, String> all = new LinkedHashMap<>();
    for (String setting : settings.split(" ", -1)) {
      all.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    return all;
  }

  private static RunConfig with(String settings) {
    return ConfigReader.read(null, pairs(settings));
  }

  private static List<String> methods(RunConfig config) {
    return Stream.of(
            "inner.optimizer",
            "outer.rule",
            "outer.weight",
            "local-steps.schedule",
            "relay.form",
            "gossip.method",
            "topology.kind")
        .map(config.source().getConfig("estafette")::getString)
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          adaptive        | async sgd by-cost           | muon  | true
          async-local-sgd | async delayed-nesterov dylu | adamw | false
          diloco          | sync nesterov               | adamw | false
          relay-sgd       | relay model, binary-tree    | adamw | false
          gossip          | gossip dp-sgd, ring         | adamw | false
          """)
  void aRecipeShouldRunItsMethodWithAllValuesOfItsFile(
      String name, String method, String optimizer, boolean scheduler) {
    RunConfig config = with("recipe=" + name);
    Config all = config.source().getConfig("estafette");

    assertThat(config.strategy()).isEqualTo(method);
    assertThat(config.inner().optimizer().name()).isEqualTo(optimizer);
    assertThat(config.server().outer().byAgreement()).isEqualTo(scheduler);
    assertThat(Recipes.read(name).withFallback(all)).isEqualTo(all);
  }

  @Test
  void everyFileInTheFolderShouldHaveAName() throws IOException {
    try (Stream<Path> files =
        Files.list(Path.of(System.getProperty("estafette.root", ".."), "conf", "recipes"))) {
      assertThat(files.map(file -> file.getFileName().toString().replace(".conf", "")))
          .containsExactlyInAnyOrderElementsOf(RunKeys.RECIPES);
    }
  }

  @ParameterizedTest
  @CsvSource({"on, adaptive", "auto, adaptive", "off, async-local-sgd"})
  void tuningShouldNameARecipeAndReplaceThatOfAFile(String tuning, String recipe)
      throws IOException {
    Path file = Files.writeString(dir.resolve("a.conf"), "estafette.recipe = gossip");

    assertThat(ConfigReader.read(file, pairs("tuning=" + tuning)).source())
        .isEqualTo(with("tuning=" + tuning).source())
        .isEqualTo(with("recipe=" + recipe).source());
  }

  @Test
  void anotherMethodShouldNotGetTheOptionsOfTheRecipes() {
    assertThat(with("recipe=diloco outer.momentum=0.5").server().outer().rate()).isEqualTo(0.7);
    assertThat(with("recipe=diloco outer.rule=sgd").server().outer().rate()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "inner.rate=0.001",
        "outer.rate=0.5",
        "local-steps.count=20",
        "schedule.scaling=2",
        "inner.state=reset",
        "staleness.max=4"
      })
  void aValueShouldChangeNeitherTheMethodsNorTheScheduler(String setting) {
    for (String strategy : List.of("async", "sync", "relay", "gossip")) {
      for (String run : List.of("workers.count=3", "workers.count=8 model.fine-tuning=true")) {
        String usual = run + " strategy=" + strategy;
        assertThat(methods(with(usual + " " + setting))).as(usual).isEqualTo(methods(with(usual)));
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          outer.momentum=0.9            | expected outer.rule = delayed-nesterov as well
          outer.options.period=4        | outer.period is set, but the recipe adaptive
          local-steps.dynamic=false     | expected local-steps.schedule = auto as well
          outer.aggregation.rule=median | async with outer.rule =
          recipe=diloco strategy=gossip | strategy = gossip with recipe = diloco (expected sync
          recipe=diloco tuning=on       | tuning = on with recipe = diloco (expected off
          recipe=adaptive tuning=off    | tuning = off with recipe = adaptive (expected on
          recipe=dilocco                | adaptive, async-local-sgd, diloco
          """)
  void aConflictShouldBeRefused(String settings, String message) {
    assertThatThrownBy(() -> with(settings))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aResumedRunShouldKeepItsRecipeAndSaySo() throws IOException {
    RunConfig begun = with("recipe=diloco");
    Path recorded = Files.writeString(dir.resolve("config.conf"), ConfigWriter.render(begun));
    RunConfig resumed = ConfigReader.recorded(recorded, ConfigReader.set(pairs("recipe=gossip")));

    assertThat(resumed.source()).isEqualTo(begun.source());
    assertThat(resumed.notes()).singleElement().asString().startsWith("recipe = gossip chooses");
  }
}
