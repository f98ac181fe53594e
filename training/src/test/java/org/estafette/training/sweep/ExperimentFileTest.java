package org.estafette.training.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExperimentFileTest {
  @TempDir Path dir;

  private ExperimentDesign read(String block) throws IOException {
    Path file = Files.writeString(dir.resolve("e.conf"), "experiment { " + block + " }");
    return ExperimentFile.of(file).orElseThrow().design(7);
  }

  @Test
  void variantsShouldKeepTheOrderOfTheFileAlsoWithinALine() throws IOException {
    String block =
        """
        variants { # gossip {} comes last
          z { gossip { method = x } }, "a b" {}, m.tokens = 1
          copy = ${experiment.variants.z} { tokens = 2 }, gossip {} }
        """;
    assertThat(read(block).cells())
        .extracting(ExperimentDesign.Cell::variant)
        .containsExactly("z", "a b", "m", "copy", "gossip");
  }

  @Test
  void aVariantsOwnKeyOrGridShouldReplaceTheSharedGrid() throws IOException {
    ExperimentDesign design =
        read(
            """
            variants { a {}, b { inner.rate = 1 }, c.grid { inner.rate = [3e-4], tokens = [1, 2] } }
            grid.inner.rate = [0.1, 0.01]
            """);
    assertThat(design.cells())
        .extracting(ExperimentDesign.Cell::name)
        .containsExactly(
            "a inner.rate=0.1",
            "a inner.rate=0.01",
            "b",
            "c inner.rate=3e-4 tokens=1",
            "c inner.rate=3e-4 tokens=2");
    assertThat(design.size()).isEqualTo(25);
    assertThat(design.settings(8)).isEqualTo(Map.of("inner.rate", "1", "seed", "8"));
  }

  @Test
  void valuesShouldReachATrialAsTheFileHasThem() throws IOException {
    Files.writeString(dir.resolve("whole.conf"), "estafette { tokens = 5, inner.rate = 0.5 }");
    ExperimentDesign design =
        read(
            """
            variants.a { include "whole.conf"
              tokens = 6, name = "x # y, z" }
            grid.workers.speeds = [[1, 0.5]]
            """);
    Config keys = ConfigReader.set(design.settings(1)).tree().getConfig("estafette");
    assertThat(keys.getString("name")).isEqualTo("x # y, z");
    assertThat(keys.getInt("tokens")).isEqualTo(6);
    assertThat(keys.getDouble("inner.rate")).isEqualTo(0.5);
    assertThat(keys.getDoubleList("workers.speeds")).containsExactly(1.0, 0.5);
  }

  @Test
  void aGridsTextShouldBeShownWithoutQuotesAndSetWithThem() throws IOException {
    ExperimentDesign design = read("grid.name = [\"a/b # c\"]");
    assertThat(design.cell(1).name()).isEqualTo("base name=a/b # c");
    assertThat(design.values(1)).containsEntry("name", "a/b # c");
    assertThat(ConfigReader.set(design.settings(1)).tree().getString("estafette.name"))
        .isEqualTo("a/b # c");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          varients {}                              | unknown key experiment.varients
          seeds = [1, 2]                           | their number
          seeds = 0                                | their number
          against = epochs                         | time, steps or tokens
          variants = [a]                           | keys in {
          variants.a = diloco                      | the variant a is diloco
          grid.tokens = 1                          | a list of different values
          grid.tokens = [1, 1]                     | a list of different values
          grid.seed = [1, 2]                       | has a seed
          variants.a { x = 1, grid.x = [1, 2] }    | only one of the two
          grid.x = [1, 2], seeds = 9999            | too many trials
          """)
  void aMistakeShouldBeRefusedWithItsLine(String block, String message) {
    assertThatThrownBy(() -> read(block)).hasMessageContainingAll("e.conf: 1", message);
  }

  @Test
  void oneRunShouldNotTakeAnExperiment() throws IOException {
    read("");
    assertThatThrownBy(() -> ConfigReader.file(dir.resolve("e.conf")))
        .hasMessageContaining("estafette sweep");
  }
}
