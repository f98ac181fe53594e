package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A diverging run keeps its last healthy checkpoint, and prints the command that goes back. */
@Tag("system")
final class RollbackTest {
  private static final String RUINOUS = " --lr 3 --set guard.norm-factor=off";

  @TempDir Path dir;

  private RunFolder folder() {
    return new RunFolder(dir.resolve("run"));
  }

  private String call(String words, String... more) {
    List<String> command = new ArrayList<>(List.of(words.split(" ")));
    command.addAll(List.of(more));
    InProcessCli.Result result = InProcessCli.call(command.toArray(String[]::new));
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }

  private String onRun(String words) {
    return call(words + " --plain --out", folder().path().toString());
  }

  /** Returns the one checkpoint of a healthy run. */
  private Path begin(String strategy) throws IOException {
    List<String> more = new ArrayList<>(List.of("--out", folder().path().toString()));
    TinyRuns.settings(TinyRuns.text(dir), "strategy", strategy, "tokens", "6400")
        .forEach((key, value) -> more.addAll(List.of("--set", key + "=" + value)));
    String said =
        call(
            "simulate --plain --workers 2 --set management.enabled=false --set checkpoint.keep=1"
                + " --set checkpoint.every=20ms",
            more.toArray(String[]::new));
    assertThat(said).doesNotContain("go back");
    assertThat(checkpoints()).hasSize(1);
    return checkpoints().getFirst();
  }

  private List<Path> checkpoints() throws IOException {
    return new CheckpointStore(folder().checkpoints(), 1).list();
  }

  private static Verdict verdict(RunFolder run) throws IOException {
    return Objects.requireNonNull(Summary.read(run.summary()).verdict());
  }

  /** The arguments of the last command that was offered. */
  private static String wayBack(String said) {
    String line = said.lines().filter(l -> l.startsWith("  go back")).toList().getLast();
    return line.substring(line.indexOf(" train ") + 1);
  }

  @Test
  void theCommandShouldGoBackWithTheSettingsOfTheHealthyCheckpoint() throws IOException {
    Path healthy = begin("gossip");

    String said = onRun("train --resume --tokens 12800" + RUINOUS);

    assertThat(said).contains("It undoes --set guard.norm-factor=off --lr 3");
    assertThat(checkpoints()).hasSize(2).endsWith(healthy);
    assertThat(verdict(folder()).warnings())
        .anyMatch(text -> text.endsWith("checkpoints/" + healthy.getFileName() + "."));
    assertThat(wayBack(said)).startsWith("train --resume " + healthy);

    assertThat(call(wayBack(said))).doesNotContain("go back", "caution");
    RunFolder copy = new RunFolder(dir.resolve("run-back"));
    RunConfig config = ConfigReader.recorded(copy.config(), Settings.NONE);
    assertThat(config.inner().rate()).isEqualTo(0.01);
    assertThat(verdict(copy).recommended()).isEqualTo(Verdict.Recommended.LAST);
  }

  @Test
  void aDivergedRunThatWasKilledShouldStillKnowTheWayBack() throws IOException {
    Path healthy = begin("async");
    onRun("train --resume --tokens 9600" + RUINOUS);
    Files.delete(folder().summary());

    String said = onRun("train --resume --tokens 12800 --lr 0.002");

    assertThat(said).contains("was diverging when it wrote this checkpoint");
    assertThat(wayBack(said))
        .startsWith("train --resume " + healthy)
        .contains("--set guard.norm-factor=30")
        .doesNotContain("--lr");
  }
}
