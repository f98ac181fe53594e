package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.actor.record.Summary;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.format.hub.LocalHub;
import org.estafette.format.model.TinyFolders;
import org.estafette.training.config.ConfigReader;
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

  @Test
  void aRunThatIsExtendedBeyondItsEstimatedPassShouldSaySo() throws IOException {
    Files.writeString(dir.resolve("a.txt"), "The robot liked to count.\n".repeat(40_000));
    run(START + " --tokens 200");
    String resume = "train --resume --out #/run --dry-run --tokens ";
    assertThat(run(resume + "400")).doesNotContain("data.stream=counted");
    assertThat(run(resume + "1M")).contains("data.stream=counted");
  }

  @Test
  void aCopyOfARunShouldGoOnFromACheckpointWithoutAJumpInTheRate() throws IOException {
    run(START.replace("simulate", "train") + " --tokens 2000 --workers 1 --set management.port=0");
    Path checkpoint = CheckpointLocator.open(dir.resolve("run")).folder();
    run("train --resume " + checkpoint + " --out #/longer --tokens 4000 --plain");
    Config schedule =
        ConfigReader.recorded(dir.resolve("longer/config.conf"))
            .source()
            .getConfig("estafette.schedule");
    assertThat(schedule.getDouble("from")).isCloseTo(0.5, within(0.03));
    assertThat(schedule.getDouble("first")).isLessThan(0.1);
    assertThat(CheckpointLocator.open(dir.resolve("run")).folder()).isEqualTo(checkpoint);
  }

  @Test
  void whatAStreamCannotDoShouldBeRefusedWithTheReason() {
    assertThat(call(START + " --set shards.count=3").err())
        .contains("shards.count with a streamed text");
    assertThat(call(START + " --set data.weights=[1,2]").err())
        .contains("data.weights has 2 numbers (expected 1");
  }
}
