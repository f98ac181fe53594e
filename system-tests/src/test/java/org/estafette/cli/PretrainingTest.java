package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.algorithm.data.StreamPosition;
import org.estafette.format.hub.LocalHub;
import org.estafette.format.model.TinyFolders;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.CheckpointPlace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs from random weights on streamed text. "#" is the test's folder. */
@Tag("system")
final class PretrainingTest {
  private static final String START =
      "simulate --model org/tiny --from-scratch --data #/a.txt --out #/run --plain --context 16"
          + " --batch 4 --set data.cache=#/cache --set data.stream=on --set evaluation.batches=2"
          + " --set evaluation.sample=0";

  @TempDir Path dir;
  private LocalHub hub;

  @BeforeEach
  void publish() throws IOException {
    hub = new LocalHub(true);
    hub.use(dir.resolve("home"));
    hub.publish("org/tiny", "main", TinyFolders.model(dir.resolve("base"), ""));
    Files.writeString(dir.resolve("a.txt"), "The robot liked to count.\n".repeat(300));
    Files.writeString(dir.resolve("b.txt"), "A cat sat on the mat.\n".repeat(300));
  }

  @AfterEach
  void stop() {
    hub.close();
  }

  private InProcessCli.Result call(String command) {
    return InProcessCli.call(command.replace("#", dir.toString()).split(" "));
  }

  private String run(String command) {
    InProcessCli.Result result = call(command);
    assertThat(result.status()).as("%s: %s", command, result.err()).isZero();
    return result.out();
  }

  @Test
  void eachSourceShouldGetALossAndNoWeightsBeFetched() throws IOException {
    run(START + " --tokens 2000 --data #/b.txt --set data.weights=[9,1]");
    assertThat(hub.downloads())
        .contains("config.json")
        .noneMatch(name -> name.endsWith("safetensors"));
    Map<String, Double> losses = Summary.read(dir.resolve("run/summary.json")).sourceLosses();
    assertThat(losses).containsOnlyKeys("a.txt", "b.txt");
    assertThat(losses.get("a.txt")).isLessThan(losses.get("b.txt"));
    run("evaluate #/run");
    run("evaluate #/run --data #/b.txt");
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "gossip", "relay"})
  void anEpochShouldTakeEachStepOnce(String strategy) throws IOException {
    run(START + " --epochs 1 --workers 3 --set history.record=true --set strategy=" + strategy);
    Summary summary = Summary.read(dir.resolve("run/summary.json"));
    assertThat(summary.tokens()).isEqualTo(summary.plannedTokens());
    if (summary.exchanges() == null) {
      run("history check #/run");
    }
  }

  @Test
  void aResumedRunShouldTakeTheStepsThatAreLeft() {
    run(
        START.replace("simulate", "train")
            + " --epochs 0.5 --workers 3 --set history.record=true --set management.port=0");
    run("train --resume --out #/run --epochs 1 --plain");
    assertThat(run("history check #/run --json"))
        .contains("\"servers\":2", "\"steps_open\":0", "\"violations\":[]");
  }

  private Config settings(String run) {
    return ConfigReader.recorded(dir.resolve(run + "/config.conf")).source().getConfig("estafette");
  }

  /** The windows of each source that a run's newest checkpoint has had. */
  private List<Long> used(String run) throws IOException {
    String position =
        CheckpointPlace.inData(CheckpointLocator.open(dir.resolve(run))).orElseThrow().position();
    return StreamPosition.parse(position).sources().stream()
        .map(source -> source.used().stream().mapToLong(span -> span.to() - span.from()).sum())
        .toList();
  }

  @Test
  void aRunThatIsExtendedBeyondItsEstimatedPassShouldCountItsText() throws IOException {
    Files.writeString(dir.resolve("a.txt"), "The robot liked to count.\n".repeat(40_000));
    run(START + " --tokens 200");
    String resume = "train --resume --out #/run --dry-run --tokens ";
    assertThat(run(resume + "400")).containsPattern("about [0-9,]+ training tokens");
    assertThat(run(resume + "1M")).doesNotContainPattern("about [0-9,]+ training tokens");
  }

  @Test
  void aCheckpointShouldKnowItsRateAndItsPositionInEachSource() throws IOException {
    run(START.replace("simulate", "train") + " --tokens 1280 --workers 1 --set management.port=0");
    Path checkpoint = CheckpointLocator.open(dir.resolve("run")).folder();
    String mixed =
        run(
            "train --resume #/run --tokens 2560 --data #/b.txt --data #/a.txt --batch 2 --plain"
                + " --set data.weights=[3,1] --set checkpoint.keep=9");
    assertThat(mixed).contains("b.txt is new, a.txt goes on where it was");
    assertThat(used("run")).containsExactly(60L, 100L);
    assertThat(settings("run").getDouble("schedule.from")).isEqualTo(0.5);
    assertThat(settings("run").getDouble("schedule.first")).isZero();

    // The run's file now has a schedule that is past this checkpoint's, and at its peak there.
    Path file = dir.resolve("run/config.conf");
    Files.writeString(
        file, Files.readString(file) + "estafette.schedule { from = 0.6, first = 1 }");
    run("train --resume " + checkpoint + " --out #/copy --plain --set data.weights=[1,3]");
    assertThat(used("copy")).containsExactly(20L, 140L);
    assertThat(settings("copy").getDouble("schedule.first")).isZero();

    run("simulate #/copy/config.conf --out #/new --tokens 128 --plain");
    assertThat(settings("new").getDouble("schedule.from")).isZero();
    assertThat(settings("new").getString("data.position")).isEmpty();
  }

  @Test
  void whatAStreamCannotDoShouldBeRefusedWithTheReason() {
    assertThat(call(START + " --set shards.count=3").err())
        .contains("shards.count with a streamed text");
    assertThat(call(START + " --set data.weights=[1,2]").err())
        .contains("data.weights has 2 numbers (expected 1");
  }
}
