package org.estafette.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.Main;
import org.estafette.cli.client.ManagementFile;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.config.Releases;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The list of runs, over folders that the first release wrote and others that are broken. */
@Tag("system")
final class RunsCommandTest {
  private static final Path RELEASED = Releases.FOLDER.resolve("d8cf15c/run-folders");

  @TempDir Path runs;

  @BeforeEach
  void copy() throws IOException {
    int minute = 0;
    for (String name : List.of("async", "gossip", "sync")) {
      Path folder = Files.createDirectory(runs.resolve(name));
      for (String file : List.of("config.conf", "metrics.jsonl", "summary.json")) {
        Files.copy(RELEASED.resolve(name).resolve(file), folder.resolve(file));
      }
      touch(folder, minute++);
    }
    Files.createDirectory(runs.resolve("no-run"));
    Files.writeString(runs.resolve("notes.txt"), "not a folder");
  }

  private static void touch(Path folder, int minute) throws IOException {
    Files.setLastModifiedTime(
        folder.resolve("metrics.jsonl"), FileTime.fromMillis(1_800_000_000_000L + 60_000 * minute));
  }

  private static String call(String... args) {
    InProcessCli.Result result = InProcessCli.call(args);
    assertThat(result.status()).isZero();
    return result.out();
  }

  private List<String> names(String... more) {
    List<String> args = new ArrayList<>(List.of("runs", runs.toString()));
    args.addAll(List.of(more));
    return call(args.toArray(String[]::new))
        .lines()
        .skip(1)
        .filter(line -> !line.startsWith(" "))
        .map(line -> line.split(" ")[0])
        .toList();
  }

  @Test
  void shouldSortRunsOfTheFirstRelease() throws IOException {
    assertThat(names()).containsExactly("sync", "gossip", "async");
    assertThat(names("--sort", "name")).containsExactly("async", "gossip", "sync");
    List<String> byLoss = names("--sort", "loss");
    List<Double> losses = new ArrayList<>();
    for (String name : byLoss) {
      Path summary = runs.resolve(name).resolve("summary.json");
      losses.add(new ObjectMapper().readTree(summary.toFile()).get("validation_loss").asDouble());
    }
    assertThat(losses).isSorted().hasSize(3);
    assertThat(call("runs", runs.toString())).contains("finished", "strategy=gossip");
  }

  @Test
  void shouldListRunsWithCorruptFiles() throws IOException {
    Files.writeString(runs.resolve("async/summary.json"), "{\"tok");
    Files.writeString(runs.resolve("sync/config.conf"), "x = {");
    Files.delete(runs.resolve("gossip/summary.json"));
    touch(Files.createDirectory(runs.resolve("empty")).resolve("..").resolve("gossip"), 9);
    Files.writeString(runs.resolve("empty/metrics.jsonl"), "");
    JsonNode found = new ObjectMapper().readTree(call("runs", "--json", runs.toString()));
    assertThat(found).hasSize(4);
    for (JsonNode run : found) {
      switch (run.get("name").asText()) {
        case "async" -> {
          assertThat(run.get("problem").asText()).contains("cannot read the summary");
          assertThat(run.get("validation_loss").asDouble()).isPositive();
          assertThat(run.get("state").asText()).isEqualTo("unfinished");
        }
        case "sync" -> {
          assertThat(run.get("problem").asText()).contains("config.conf");
          assertThat(run.get("state").asText()).isEqualTo("finished");
        }
        case "gossip" -> {
          assertThat(run.has("problem")).isFalse();
          assertThat(run.get("tokens").asLong()).isPositive();
          assertThat(run.get("settings").get("strategy").asText()).isEqualTo("gossip");
        }
        default -> assertThat(run.get("tokens").asLong()).isZero();
      }
    }
    assertThat(call("runs", runs.toString())).contains("  async: cannot read the summary");
  }

  @Test
  void shouldMarkTheActiveRun() throws IOException {
    new ManagementFile("1", "http://127.0.0.1:1", ProcessHandle.current().pid(), null, "u", null)
        .write(runs.resolve("sync"));
    assertThat(call("runs", runs.toString())).containsPattern("sync +running at 100 %");
  }

  @Test
  void shouldReportThatThereAreNoRuns() throws IOException {
    Path none = Files.createDirectory(runs.resolve("none"));
    assertThat(call("runs", none.toString())).startsWith("no runs in " + none);
    assertThat(call("runs", "--json", none.toString()).strip()).isEqualTo("[ ]");
    assertThat(Main.execute("runs", runs.resolve("nowhere").toString()))
        .isEqualTo(ExitStatus.USAGE.code());
  }
}
