package org.estafette.training.feature.regions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.extension.regions.RegionRuns;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegionPlacementTest {
  @TempDir Path dir;

  private static RunConfig config(String... settings) {
    Map<String, String> all = new LinkedHashMap<>(Map.of("regions.names", "[eu, us]"));
    for (int i = 0; i < settings.length; i += 2) {
      all.put(settings[i], settings[i + 1]);
    }
    return ConfigReader.read(null, all);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          strategy       | sync     | strategy = async
          history.record | true     | a single model
          exchange.on-device | true | workers that compress their own pushes
          shards.count   | 1        | one shard per region
          regions.local  | [asia]   | some of regions.names
          regions.names  | [eu, eu] | different names
          regions.names  | ["e u"]  | letters, digits
          """)
  void shouldRefuseWhatCannotWorkBeforeAnythingStarts(String key, String value, String reason) {
    assertThatThrownBy(() ->
            TinyRuns.parts(
                    TinyRuns.text(dir),
                    "regions.names",
                    "[eu, us]",
                    "model.gpt.layers",
                    "2",
                    key,
                    value)
                .close())
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void shouldStartAllRegionsUnlessOtherMachinesCanJoin() {
    RunConfig alone = config("workers.count", "5");
    assertThat(IntStream.range(0, 5).mapToObj(i -> RegionPlacement.ofLocal(alone, i)))
        .containsExactly("eu", "eu", "eu", "us", "us");
    assertThat(RegionPlacement.local(config("gateway.enabled", "true"))).containsExactly("eu");
    assertThat(RegionPlacement.local(config("regions.local", "[us]"))).containsExactly("us");
    assertThatThrownBy(() -> new RegionRuns().checkLocal(config("workers.count", "1")))
        .hasMessageContaining("at least one worker for each");
  }

  @Test
  void shouldTellANodeWhichRegionsThereAre() {
    new RegionRuns().checkNode(config("regions.join", "us"));
    assertThatThrownBy(() -> new RegionRuns().checkNode(config()))
        .hasMessageContainingAll("names no region", "eu, us");
    assertThatThrownBy(() -> new RegionRuns().checkNode(config("regions.join", "US")))
        .hasMessageContainingAll("--region US", "eu, us");
    assertThatThrownBy(
            () -> new RegionRuns().checkNode(config("regions.names", "[]", "regions.join", "us")))
        .hasMessageContaining("a run without regions");
  }

  @Test
  void shouldRefuseToResumeWithAnotherNumberOfRegions() {
    new RegionRuns().checkResume(() -> config(), config("regions.names", "[eu, asia]"));
    assertThatThrownBy(
            () -> new RegionRuns().checkResume(() -> config(), config("regions.names", "[]")))
        .hasMessageContaining("as the run began");
  }

  @ParameterizedTest
  @CsvSource({
    "tokens, 400000, 4",
    "tokens, 1000, 1",
    "tokens, 100000000, 32",
    "local-steps.count, 6, 2",
    "data.pack-tokens, 32, 8",
    "regions.pushes, 20, 20",
    "tuning, off, 32"
  })
  void shouldExchangeAsOftenInAShortRunAsInALongerOne(String key, String value, int pushes) {
    RunConfig config =
        config("tokens", "400000", "model.batch", "4", "model.context", "64", key, value);

    assertThat(RegionsSection.of(config).pushes()).isEqualTo(pushes);
  }

  @Test
  void shouldSayWhatRegionsCostAndWhatToSet() {
    RunConfig seldom = config("regions.pushes", "32");

    assertThat(RegionPlacement.cost(seldom, 1563).orElseThrow().line())
        .startsWith("caution")
        .contains("--set regions.pushes=4 ");
    assertThat(RegionPlacement.cost(seldom, 12_500).orElseThrow().line()).startsWith("note");
    assertThat(RegionPlacement.cost(config("regions.names", "[]"), 1563)).isEmpty();
  }
}
