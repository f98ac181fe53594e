package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.estafette.training.config.Releases;
import org.estafette.training.feature.privacy.PrivacySpent;
import org.estafette.training.record.summary.Summary;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a private run has spent stays spent. The released run "private" took 5 rounds at noise 1.30
 * for ε = 8; the expected values of ε follow from the divergence α · rounds / (2 · noise²).
 */
@Tag("system")
class PrivateResumeTest {
  private static final Path RELEASED = Releases.FOLDER.resolve("1e0611e0");

  @TempDir Path dir;

  private Path copy(String name) throws IOException {
    try (Stream<Path> all = Files.walk(RELEASED.resolve(name))) {
      for (Path from : all.toList()) {
        Files.copy(from, dir.resolve(RELEASED.relativize(from)));
      }
    }
    return dir.resolve(name);
  }

  private static Map<Path, Integer> files(Path run) throws IOException {
    Map<Path, Integer> contents = new TreeMap<>();
    try (Stream<Path> all = Files.walk(run)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        // The empty file that a command locks while it works says nothing about the run.
        if (!file.endsWith("train.lock")) {
          contents.put(file, Arrays.hashCode(Files.readAllBytes(file)));
        }
      }
    }
    return contents;
  }

  private static InProcessCli.Result call(String command, Path run, String options) {
    List<String> all = new ArrayList<>(List.of(command, "--plain", "--out", run.toString()));
    all.addAll(List.of(options.split(" ")));
    return InProcessCli.call(all.toArray(String[]::new));
  }

  private static String succeeds(String command, Path run, String options) {
    InProcessCli.Result result = call(command, run, options);
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }

  private static String refused(Path run, String options) throws IOException {
    Map<Path, Integer> before = files(run);
    InProcessCli.Result result = call("train", run, "--resume " + options);
    assertThat(result.status()).as(result.out()).isEqualTo(2);
    assertThat(files(run)).isEqualTo(before);
    return result.err();
  }

  private static PrivacySpent spent(Path run) throws IOException {
    return PrivacySpent.in(Summary.read(run.resolve("summary.json")).extras()).orElseThrow();
  }

  private static String released(String options) {
    return RELEASED.resolve("private/config.conf") + " " + options;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--tokens 12800 | --set privacy.epsilon=12.4 covers the remaining 5 rounds at noise 1.30",
        "--tokens 12800 --processes --standby | has spent epsilon 8.00 of 8.00",
        "--tokens 12800 --set privacy.noise=20 | has spent epsilon 8.00 of 8.00",
        "--tokens 12800 --set privacy.sampling=0.5 | has spent epsilon 8.00 of 8.00",
        "--tokens 12800 --set privacy.clip=0.01 | has spent epsilon 8.00 of 8.00",
        "--tokens 12800 --set privacy.epsilon=9 --set privacy.delta=1e-9 | for delta 1.0e-09",
        "--tokens 12800 --set privacy.epsilon=off | one round without noise ends the guarantee",
        "--tokens 12800 --set privacy.epsilon=20 --workers 8 | add --set shards.count=4",
        "--tokens 12800 --set privacy.epsilon=20 --seed 2 | add --set seed=1",
        "--tokens 12800 --set privacy.epsilon=20 --set data.alpha=2 | add --set data.alpha=0.3",
        "--tokens 12800 --set privacy.epsilon=20 --validation 0.5 | add --set data.validation=0.1",
        "--set privacy.epsilon=20 | --tokens N --set privacy.epsilon=TOTAL",
      })
  void aResumeThatWouldBreakTheGuaranteeShouldBeRefusedAndChangeNothing(
      String options, String message) throws IOException {
    assertThat(refused(copy("private"), options)).contains(message);
  }

  /** The release reported 8.00 after 15 more rounds, at the noise for 20. */
  @Test
  void aRunThatTheReleaseResumedShouldShowWhatItReallySpent() throws IOException {
    assertThat(refused(copy("private-resumed"), "--tokens 32000"))
        .contains("has spent epsilon 11.34 of 8.00 for delta 1.0e-04 in 20 rounds");
  }

  @Test
  void aLargerBudgetShouldIncludeEveryRoundThatWasEverReleased() throws IOException {
    Path run = copy("private");
    succeeds("train", run, "--resume --tokens 12800 --set privacy.epsilon=12.35");
    assertThat(spent(run).epsilon()).isCloseTo(12.35, within(0.005));
    assertThat(spent(run).rounds()).isEqualTo(10);
    assertThat(run.resolve("report.html")).content().contains("ε 12.35");
    Path checkpoint = run.resolve("checkpoints/version-00000010");
    assertThat(checkpoint.resolve("server.json")).content().contains("\"norms\":[]");

    // The checkpoint alone knows.
    Path ledger = run.resolve("privacy.jsonl");
    Path aside = Files.move(ledger, dir.resolve("ledger"));
    assertThat(refused(run, "--tokens 25600")).contains("epsilon 12.35 of 12.35", "in 10 rounds");

    // So does the ledger, as after a crash in the middle of a line and before the checkpoint.
    Files.move(aside, ledger);
    Files.writeString(ledger, "{\"noise\":1.3", StandardOpenOption.APPEND);
    Files.move(checkpoint, dir.resolve("lost"));
    assertThat(refused(run, "--tokens 12800")).contains("epsilon 12.35 of 12.35", "in 10 rounds");
    String out =
        succeeds("train", run, "--resume --set privacy.epsilon=20 --set privacy.noise=0.92");
    assertThat(out).contains("spent in 10 rounds (5 of them lost)");
    assertThat(spent(run).rounds()).isEqualTo(15);
    assertThat(spent(run).epsilon()).isCloseTo(19.41, within(0.01));
    assertThat(refused(run, "--tokens 25600")).contains("epsilon 19.41 of 20.00", "in 15 rounds");
  }

  @Test
  void aRunWithoutACheckpointShouldStillSayWhatItSpent() throws IOException {
    Path run = copy("private");
    Files.move(run.resolve("checkpoints/version-00000005"), dir.resolve("lost"));
    assertThat(refused(run, "--tokens 6400"))
        .contains("no intact checkpoint, but has spent epsilon 8.00");
  }

  @Test
  void aDamagedLedgerShouldNotCountAsNothingSpent() throws IOException {
    Path run = copy("private");
    Files.writeString(run.resolve("privacy.jsonl"), "{\"noise\":0,\"sampling\":1,\"count\":1}\n");
    InProcessCli.Result result = call("train", run, "--resume --tokens 12800");
    assertThat(result.status()).isNotZero();
    assertThat(result.err()).contains("privacy.jsonl, line 1 is damaged");
  }

  @Test
  void aRunWithoutNoiseShouldNotBecomePrivate() throws IOException {
    Path run = dir.resolve("open");
    succeeds("simulate", run, released("--set privacy.epsilon=off"));
    assertThat(refused(run, "--tokens 12800 --set privacy.epsilon=8"))
        .contains("has trained without noise");
  }

  @Test
  void aSimulationShouldSaveWhatItSpent() throws IOException {
    Path run = dir.resolve("simulated");
    succeeds("simulate", run, released("--set privacy.sampling=0.5"));
    assertThat(call("simulate", run, "--resume --tokens 64000 --set privacy.epsilon=4").err())
        .contains("has spent epsilon", "in " + spent(run).rounds() + " rounds");
  }

  @Test
  void aRunFromAPrivateModelShouldSayWhatThatHasSpent() throws IOException {
    Path model = copy("private").resolve("checkpoints/version-00000005/model.safetensors");
    assertThat(succeeds("simulate", dir.resolve("next"), released("--set model.init=" + model)))
        .contains("the initial model has spent epsilon 8.00 for delta 1.0e-04");
  }
}
