package org.estafette.training.config.section;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.platform.Folders;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.faultplan.FaultPlanReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.sweep.ExperimentDesign;
import org.estafette.training.sweep.ExperimentFile;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every configuration in conf/ holds only keys that there are, with values in their ranges. */
final class ShippedConfigurationsTest {
  private static final Path CONF = Path.of(System.getProperty("estafette.root", ".."), "conf");

  private static final Path FAULTS = CONF.resolve("faults");

  @TestFactory
  Stream<DynamicTest> isRead() throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(CONF)) {
      files =
          all.filter(f ->
                  f.toString().endsWith(".conf")
                      && !f.startsWith(FAULTS)
                      && !f.startsWith(CONF.resolve("experiments"))
                      && !f.startsWith(CONF.resolve("recipes")))
              .sorted()
              .toList();
    }
    assertThat(files).isNotEmpty();
    return files.stream()
        .map(f ->
            DynamicTest.dynamicTest(
                CONF.relativize(f).toString(),
                () -> {
                  RunConfig config = ConfigReader.read(f, Map.of());
                  String name = f.getFileName().toString().replace(".conf", "");
                  assertThat(config.name()).isEqualTo(name);
                  assertThat(config.isSet("recipe")).isTrue();
                  assertThat(config.synchronous()).isEqualTo(name.endsWith("-sync"));
                }));
  }

  @TestFactory
  Stream<DynamicTest> isAnExperiment() throws IOException {
    return Folders.list(CONF.resolve("experiments")).stream()
        .filter(f -> f.toString().endsWith(".conf"))
        .map(f ->
            DynamicTest.dynamicTest(
                f.getFileName().toString(),
                () -> {
                  ExperimentDesign design = ExperimentFile.of(f).orElseThrow().design(1);
                  for (int trial = 1; trial <= design.cells().size(); trial++) {
                    Request.of(ConfigReader.set(design.settings(trial)))
                        .withFile(ConfigReader.shared(f))
                        .resolve();
                  }
                }));
  }

  @TestFactory
  Stream<DynamicTest> isAPlanOfFaults() throws IOException {
    List<Path> plans;
    try (Stream<Path> all = Files.list(FAULTS)) {
      plans = all.sorted().toList();
    }
    assertThat(plans).hasSizeGreaterThan(8);
    return plans.stream()
        .map(f ->
            DynamicTest.dynamicTest(
                f.getFileName().toString(),
                () -> assertThat(FaultPlanReader.read(f).isEmpty()).isFalse()));
  }

  @Test
  void shouldGiveTheToyItsPublishedStepTimes() {
    WorkersSection workers =
        ConfigReader.read(CONF.resolve("sim/mixture.conf"), Map.of()).workers();
    double[] published = {0.58, 0.75, 1.51, 3.33};
    for (int i = 0; i < published.length; i++) {
      assertThat(workers.stepSeconds() / workers.speeds().get(i))
          .isCloseTo(published[i], within(1e-9));
    }
  }

  /** The values are those of arXiv 2401.09135. */
  @ParameterizedTest
  @CsvSource({"20m, 128, 6, 4, 256", "60m, 512, 3, 16, 896", "150m, 512, 12, 16, 896"})
  void shouldGiveTheRunsOnC4ThePapersSettings(
      String size, int batch, int layers, int heads, int width) {
    RunConfig run = ConfigReader.read(CONF.resolve("c4-" + size + ".conf"), Map.of());
    Config keys = run.source().getConfig("estafette");
    int steps = 64_000;

    assertThat(run.model().stepBatch()).isEqualTo(batch);
    assertThat(run.model().context()).isEqualTo(256);
    assertThat(run.tokens()).isEqualTo(4L * steps * batch * 256);
    assertThat(Stream.of("layers", "heads", "width").map(key -> keys.getInt("model.gpt." + key)))
        .containsExactly(layers, heads, width);

    assertThat(run.inner().optimizer().name()).isEqualTo("adamw");
    assertThat(run.inner().reset()).isFalse();
    assertThat(keys.getDouble("inner.weight-decay")).isEqualTo(0.1);
    assertThat(run.schedule().kind().name()).isEqualTo("cosine");
    assertThat(keys.getDouble("schedule.warmup") * steps).isCloseTo(1000, within(25.0));
    assertThat(keys.getDouble("schedule.floor") * run.inner().rate())
        .isCloseTo(1e-6, within(1e-12));

    assertThat(run.localSteps().count()).isEqualTo(50);
    assertThat(run.localSteps().schedule().name()).isEqualTo("dylu");
    assertThat(run.server().outer().rule().name()).isEqualTo("delayed-nesterov");
    assertThat(run.server().grace().window().open()).isTrue();
  }

  @Test
  void shouldRefuseAKeyThatThereIsNot(@TempDir Path folder) throws IOException {
    Path wrong = Files.writeString(folder.resolve("wrong.conf"), "estafette { outer.rat = 1 }");
    assertThatThrownBy(() -> ConfigReader.read(wrong, Map.of()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("estafette.outer.rat")
        .hasMessageContaining("outer.rate");
  }
}
