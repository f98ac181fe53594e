package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.training.config.Releases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Classes that users have written for a release, represented by its examples, compile unchanged.
 * Those that were compiled for commit d8cf15c run as they are, and give the same results.
 */
@Tag("system")
final class ReleasedExamplesTest {
  private static final Path EXAMPLES = Releases.FOLDER.resolve("d8cf15c/examples");

  @TempDir static Path dir;

  /** Most releases have the examples of the one before, and these are compiled only once. */
  static Collection<Path> examples() throws IOException {
    Map<List<String>, Path> bySources = new LinkedHashMap<>();
    for (Path folder : Releases.files("examples")) {
      List<String> sources = new ArrayList<>();
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.filter(f -> f.toString().endsWith(".java")).sorted().toList()) {
          sources.add(Files.readString(file));
        }
      }
      bySources.putIfAbsent(sources, folder);
    }
    return bySources.values();
  }

  @ParameterizedTest
  @MethodSource("examples")
  void shouldCompileUnchanged(Path sources, @TempDir Path to) throws Exception {
    InProcessCli.Result r =
        InProcessCli.call(dir, "compile", sources.toString(), "--to", to.toString());
    assertThat(r.status()).as(r.err()).isZero();
    try (Stream<Path> files = Files.walk(sources)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .filteredOn(name -> name.endsWith(".java"))
          .isNotEmpty()
          .allSatisfy(name ->
              assertThat(to.resolve("org/example/" + name.replace(".java", ".class"))).exists());
    }
  }

  private static void run(String example, String more, long pushes, double loss) throws Exception {
    Path folder = EXAMPLES.resolve(example);
    List<String> command =
        new ArrayList<>(List.of("simulate", folder.resolve(example + ".conf").toString()));
    command.addAll(List.of("--plain", "--json", "--out"));
    command.add(dir.resolve("run-" + pushes + "-" + loss).toString());
    for (String word : more.split(" ")) {
      command.add(word.replace("HERE", EXAMPLES.toString()));
    }
    InProcessCli.Result r =
        InProcessCli.call(EXAMPLES.resolve("compiled"), command.toArray(String[]::new));
    assertThat(r.status()).as(r.err()).isZero();
    JsonNode summary = new ObjectMapper().readTree(r.out());
    assertThat(summary.get("model_version").asLong()).isEqualTo(pushes);
    // Other processors round differently, and Lion moves by signs.
    assertThat(summary.get("validation_loss").asDouble()).isCloseTo(loss, withinPercentage(10));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "lion | --tokens 16000 | 46 | 0.35175",
        "newest | --tokens 32000 | 85 | 0.73088",
        "elastic | --tokens 16000 | 46 | 1.00166",
        "bigram | --tokens 80000 --data HERE/../run-folders/text.txt | 2 | 2.01353",
        "csv | --tokens 20000 --data HERE/csv/moons.csv | 63 | 0.02103",
        "lion | --tokens 16000 --set outer.rule=org.example.Halving | 46 | 0.42319",
        "lion | --tokens 16000 --set outer.rule=sgd --set outer.rate=0.7 --set strategy=sync"
            + " --set outer.aggregation.rule=org.example.AllButTheLongest | 7 | 1.10147",
      })
  void shouldRunAsCompiledThen(String example, String more, long pushes, double loss)
      throws Exception {
    run(example, more, pushes, loss);
  }

  /** An ND4J graph, which is slow. */
  @Tag("nightly")
  @Test
  void aGraphShouldRunAsCompiledThen() throws Exception {
    run("mixer", "--tokens 1280", 4, 1.32511);
  }
}
