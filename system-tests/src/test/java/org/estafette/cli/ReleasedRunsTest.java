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
import java.util.stream.Stream;
import org.estafette.training.config.Releases;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Run folders written by commit d8cf15c can be opened and resumed. */
@Tag("system")
final class ReleasedRunsTest {
  private static final Path RUNS = Releases.FOLDER.resolve("d8cf15c/run-folders");
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir static Path dir;

  /** Resuming writes into a folder. */
  @BeforeAll
  static void copy() throws IOException {
    try (Stream<Path> all = Files.walk(RUNS)) {
      for (Path from : all.toList()) {
        Path to = dir.resolve(RUNS.relativize(from).toString());
        if (!to.equals(dir)) {
          Files.copy(from, to);
        }
      }
    }
  }

  private static InProcessCli.Result call(String... command) throws Exception {
    InProcessCli.Result r = InProcessCli.call(dir, command);
    assertThat(r.status()).as("%s: %s%s", List.of(command), r.out(), r.err()).isZero();
    return r;
  }

  private static String folder(String run) {
    return dir.resolve(run).toString();
  }

  private static JsonNode resume(String command, String run, String... more) throws Exception {
    List<String> all =
        new ArrayList<>(
            List.of(command, "--resume", "--out", folder(run), "--data", folder("text.txt")));
    all.addAll(List.of("--plain", "--json"));
    all.addAll(List.of(more));
    return JSON.readTree(call(all.toArray(String[]::new)).out());
  }

  /** Greedy decoding gives the same text as in the release. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "async | line 7: the quick brown fox⏎line 4: the quick⎵",
        "sync | line 7: the quick brown fox⏎line 36: the quick",
        "relay | line 7: the quick brown fox⏎line quin fown fox",
        "gossip | line 7: the quick brown fox⏎line fowne 4: quic",
        "quantized | line 7: the quick brown fox⏎line fowne⎵⎵⎵⎵⎵⎵⎵⎵",
        "simulated | line 7owne 7: the qine brown the qine brown th",
      })
  void shouldGenerateTheSameTextAsTheRelease(String run, String text) throws Exception {
    assertThat(call("checkpoint", "verify", RUNS.resolve(run).toString()).out()).contains(": ok, ");
    InProcessCli.Result said =
        call(
            "generate",
            RUNS.resolve(run).toString(),
            "--prompt",
            "line 7",
            "--tokens",
            "40",
            "--temperature",
            "0");
    assertThat(said.out()).isEqualTo(text.replace('⏎', '\n').replace('⎵', ' ') + "\n");
  }

  @ParameterizedTest
  @CsvSource({"async, 27", "sync, 12", "relay, 24", "gossip, 24", "quantized, 37"})
  void shouldContinueWhereTheReleaseStopped(String run, long version) throws Exception {
    JsonNode before = JSON.readTree(dir.resolve(run).resolve("summary.json").toFile());
    assertThat(before.get("model_version").asLong()).isEqualTo(version);
    JsonNode after = resume("train", run, "--tokens", "71680");
    assertThat(after.get("model_version").asLong()).isGreaterThan(version);
    assertThat(after.get("tokens").asLong()).isGreaterThanOrEqualTo(71680);
    assertThat(after.get("strategy")).isEqualTo(before.get("strategy"));
    assertThat(after.fieldNames()).toIterable().containsAll(before::fieldNames);
    assertThat(after.at("/pushes/refused")).isEmpty();
    // An untrained model has a loss of 5.5.
    assertThat(after.get("validation_loss").asDouble())
        .isCloseTo(before.get("validation_loss").asDouble(), within(0.25));
    assertThat(call("checkpoint", "verify", folder(run)).out()).contains(": ok, ");
    assertThat(call("report", folder(run), "--out", folder("report.html")).err()).isEmpty();
    if (run.equals("async")) {
      assertThat(call("history", "check", folder(run)).out())
          .contains("servers    2, one after the other")
          .contains("violations none");
    }
  }

  /** In virtual time it is the same run, whichever release simulates its second half. */
  @Test
  void aSimulatedRunShouldEndAsInTheRelease() throws Exception {
    JsonNode end = resume("simulate", "simulated");
    assertThat(end.get("model_version").asLong()).isEqualTo(112);
    assertThat(end.get("tokens").asLong()).isEqualTo(200_064);
    assertThat(end.get("seconds").asDouble()).isEqualTo(700);
    // Other processors round differently.
    assertThat(end.get("validation_loss").asDouble()).isCloseTo(0.22547664, within(0.005));
  }

  /** Releases from 1e0611e0 on took a budget without a server, added no noise, and reported ε. */
  @Test
  void aRunThatOnlySeemedPrivateShouldOpenWithoutAnEpsilon() throws Exception {
    Path run = dir.resolve("seemingly-private");
    try (Stream<Path> all = Files.walk(RUNS.resolve("gossip"))) {
      for (Path from : all.toList()) {
        Files.copy(from, run.resolve(RUNS.resolve("gossip").relativize(from).toString()));
      }
    }
    replace(run.resolve("config.conf"), "\\z", "estafette.privacy.epsilon = 8\n");
    replace(run.resolve("metrics.jsonl"), "\"exchanges\"", "\"epsilon\":0.0,$0");
    replace(
        run.resolve("summary.json"),
        "\"exchanges\"",
        "\"privacy\":{\"epsilon\":0.0,\"delta\":1e-5,\"budget\":8,\"rounds\":0},$0");

    call("report", run.toString(), "--out", folder("private.html"));
    assertThat(dir.resolve("private.html"))
        .content()
        .contains("had no effect without a server")
        .doesNotContain("Privacy spent");
    assertThat(call("runs", dir.toString()).out()).contains("seemingly-private: not private");
    call("evaluate", run.toString(), "--data", folder("text.txt"));

    InProcessCli.Result refused =
        InProcessCli.call(dir, "train", "--resume", "--out", run.toString(), "--tokens", "64000");
    assertThat(refused.status()).isEqualTo(2);
    assertThat(refused.err()).contains("was never private", "--set privacy.epsilon=off");
    JsonNode after =
        resume("train", "seemingly-private", "--tokens", "64000", "--set", "privacy.epsilon=off");
    assertThat(after.has("privacy")).isFalse();
    assertThat(after.get("tokens").asLong()).isGreaterThanOrEqualTo(64000);
  }

  private static void replace(Path file, String pattern, String replacement) throws IOException {
    Files.writeString(file, Files.readString(file).replaceAll(pattern, replacement));
  }
}
