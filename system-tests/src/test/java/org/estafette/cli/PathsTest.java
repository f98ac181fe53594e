package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.cli.InProcessCli.Result;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs with paths, through the command line, on documents in four alphabets. */
@Tag("system")
class PathsTest {
  private static final List<String> ALPHABETS = List.of("abcde", "KLMNO", "01234", "vwxyz");

  @TempDir static Path folder;
  private static Path run;

  @BeforeAll
  static void train() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    StringBuilder records = new StringBuilder();
    for (int i = 0; i < 400; i++) {
      records.append("{\"text\": \"").append(document(i % 4, random)).append("\"}\n");
    }
    Files.writeString(folder.resolve("documents.jsonl"), records);
    run = folder.resolve("run");
    Result trained = ok(start("simulate", run, "--paths 2x2 --workers 4 --tokens 12000"));
    assertThat(trained.out()).contains("4 through 4 modules (2 for layer 0 and 2 for layer 1)");
  }

  private static String document(int alphabet, SplittableRandom random) {
    StringBuilder text = new StringBuilder();
    random.ints(120, 0, 5).forEach(i -> text.append(ALPHABETS.get(alphabet).charAt(i)));
    return text.toString();
  }

  private static Result start(String command, Path out, String more) {
    List<String> words = new ArrayList<>(List.of(command, "--plain", "--out", out.toString()));
    words.addAll(List.of("--data", folder.resolve("documents.jsonl").toString()));
    for (String setting :
        List.of(
            "model.gpt.layers=2",
            "model.gpt.heads=2",
            "model.gpt.width=16",
            "model.context=16",
            "model.batch=2",
            "evaluation.sample=4",
            "evaluation.every=0.5")) {
      words.addAll(List.of("--set", setting));
    }
    words.addAll(List.of(more.split(" ")));
    return InProcessCli.call(words.toArray(String[]::new));
  }

  private static Result ok(Result result) {
    assertThat(result.status()).as(result.out() + result.err()).isZero();
    return result;
  }

  private static JsonNode json(String... command) throws IOException {
    return new ObjectMapper().readTree(ok(InProcessCli.call(command)).out());
  }

  private static String greedy(Path model, String prompt) {
    return ok(InProcessCli.call(
            "generate",
            model.toString(),
            "--prompt",
            prompt,
            "--tokens",
            "12",
            "--temperature",
            "0"))
        .out();
  }

  @Test
  void anExportedPathShouldWriteAndScoreWhatTheMixtureDoesForItsDocuments() throws IOException {
    List<String> paths = new ArrayList<>();
    for (int alphabet = 0; alphabet < 4; alphabet++) {
      String prompt = document(alphabet, new SplittableRandom(alphabet));
      Result routed =
          ok(InProcessCli.call("generate", run.toString(), "--prompt", prompt, "--tokens", "1"));
      paths.add(routed.err().replaceFirst("(?s).*path +(\\d) of 4, chosen by the router.*", "$1"));
      Path exported = folder.resolve("path-" + alphabet);
      ok(
          InProcessCli.call(
              "checkpoint",
              "export",
              run.toString(),
              exported.toString(),
              "--path",
              paths.getLast()));
      assertThat(greedy(exported, prompt)).isEqualTo(greedy(run, prompt));
      Path text = Files.writeString(folder.resolve("text-" + alphabet), prompt);
      JsonNode alone = json("evaluate", exported.toString(), "--data", text.toString(), "--json");
      JsonNode mixture = json("evaluate", run.toString(), "--data", text.toString(), "--json");
      assertThat(mixture.get("validation_loss").asDouble())
          .isCloseTo(alone.get("validation_loss").asDouble(), within(1e-4))
          .isLessThan(2.2);
      assertThat(mixture.get("paths").get(Integer.parseInt(paths.getLast())).get("counted_tokens"))
          .isEqualTo(alone.get("counted_tokens"));
    }
    assertThat(paths).containsExactlyInAnyOrder("0", "1", "2", "3");
    String other = folder.resolve("text-0").toString();
    assertThat(
            json("evaluate", folder.resolve("path-1").toString(), "--data", other, "--json")
                .get("validation_loss")
                .asDouble())
        .as("a path has not learned another's alphabet")
        .isGreaterThan(3);
  }

  @Test
  void aSingleModelShouldNeedAPath() {
    String target = folder.resolve("none").toString();
    assertThat(InProcessCli.call("checkpoint", "export", run.toString(), target).err())
        .contains("has 4 paths", "--path P (P from 0 to 3");
    assertThat(
            InProcessCli.call("checkpoint", "export", run.toString(), target, "--path", "4").err())
        .contains("--path 4 (expected 0 to 3)");
    assertThat(InProcessCli.call("simulate", "--model", run.toString()).err()).contains("--path P");
    assertThat(ok(InProcessCli.call("checkpoint", "show", run.toString())).out())
        .contains("module 1-1  version", "path 2      modules 0-1, 1-0");
  }

  @Test
  void earlierReleasesShouldFindASchemaThatTheyRefuse() throws IOException {
    Path newest = CheckpointLocator.open(run).folder();
    assertThat(newest.resolve("manifest.json")).content().contains("\"schema\" : 2");
    assertThat(newest.resolve("model.safetensors")).doesNotExist();
  }

  @Test
  void aClusterShouldResumeWithTheSameRouterAndKeepItsPaths() throws IOException {
    Path out = folder.resolve("cluster");
    ok(
        start(
            "train",
            out,
            "--paths 1x2 --workers 1 --tokens 1500 --set exchange.codec=8-bit --set"
                + " outer.rule=nesterov --set history.record=true"));
    String router = router(out);
    // Another seed would fit another router.
    ok(start("train", out, "--resume --tokens 3000 --seed 7"));
    assertThat(router(out)).isEqualTo(router);
    ok(InProcessCli.call("history", "check", out.toString()));
    assertThat(start("train", out, "--resume --tokens 4000 --paths 2x1").err())
        .contains("has other modules than this run (expected --paths 1x2");
    assertThat(start("train", out, "--resume --tokens 4000 --paths off").err())
        .contains("has paths, and the run has none");
  }

  @Test
  @Tag("nightly")
  void aRunThatBeganWithEpochsShouldResumeWithMoreButNotWithAnotherRouter() throws IOException {
    Path out = folder.resolve("epochs");
    ok(start("train", out, "--paths 2x2 --workers 1 --epochs 0.02"));
    long first = tokens(out);
    ok(start("train", out, "--resume --epochs 0.04"));
    assertThat(tokens(out)).isCloseTo(2 * first, within(32L));
    String other = "--resume --epochs 0.06 --set paths.prefix=8 --set paths.router=\"\"";
    assertThat(start("train", out, other).err()).contains("was trained with another router");
  }

  private static long tokens(Path of) throws IOException {
    return ((Number) CheckpointLocator.open(of).attributes().get("tokens")).longValue();
  }

  private static String router(Path of) throws IOException {
    return new ObjectMapper()
        .readTree(CheckpointLocator.open(of).file("paths.json"))
        .get("router")
        .asText();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --paths 2x2 --set strategy=gossip            | has to hold the modules
          --paths 2x2 --set outer.average=0.9          | outer.average = 0.9 with --paths
          --paths 2x2 --set staleness.compensation=0.1 | staleness.compensation = 0.1 with --paths
          --paths 2x2x2                                | a model of 2 layers
          --paths 2x2 --set paths.layers=[1,2]         | expected a sum of 2
          --paths 2x2 --set paths.layers=[2]           | a number for each level
          --paths 1x1                                  | for 2 to 64 paths
          --paths 16x16                                | for 2 to 64 paths
          --paths two                                  | such as 2x2
          """)
  void whatCannotWorkShouldBeRefusedWithTheReason(String options, String reason) {
    Result refused = start("simulate", folder.resolve("refused"), options);
    assertThat(refused.status()).isNotZero();
    assertThat(refused.err()).contains(reason);
    assertThat(folder.resolve("refused")).doesNotExist();
  }
}
