package org.estafette.actor.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.actor.config.Releases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Classes that users have written for commit d8cf15c, represented by its examples, compile
 * unchanged. Those that were compiled then run as they are, and give the same results.
 */
@Tag("system")
final class ReleasedExamplesTest {
  private static final Path EXAMPLES = Releases.FOLDER.resolve("d8cf15c/examples");

  @TempDir static Path dir;

  @Test
  void shouldCompileUnchanged() throws Exception {
    Path to = dir.resolve("my");
    InProcessCli.Result r =
        InProcessCli.call(dir, "compile", EXAMPLES.toString(), "--to", to.toString());
    assertThat(r.status()).as(r.err()).isZero();
    for (String name : List.of("Bigram", "Halving", "Lion", "Mixer")) {
      assertThat(to.resolve("org/example/" + name + ".class")).exists();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1e0611e0, Bigram CsvRows Mixer TrainBook",
    "281805e0, Bigram CsvRows ElasticAveraging Halving Lion Mixer NewestFirst Signs TrainBook"
  })
  void thoseOfLaterReleasesShouldCompileUnchangedToo(String release, String classes)
      throws Exception {
    Path sources = EXAMPLES.getParent().resolveSibling(release).resolve("examples");
    Path to = dir.resolve(release);
    InProcessCli.Result r =
        InProcessCli.call(dir, "compile", sources.toString(), "--to", to.toString());
    assertThat(r.status()).as(r.err()).isZero();
    for (String name : classes.split(" ")) {
      assertThat(to.resolve("org/example/" + name + ".class")).exists();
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
