package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.estafette.cli.InProcessCli;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The ways to name the run that is resumed. */
class FolderChoiceTest {
  @TempDir Path run;

  private TrainCommand parse(String line) throws IOException {
    TrainCommand train =
        CommandLine.populateCommand(
            new TrainCommand(),
            Stream.of(line.split(" "))
                .map(word -> word.replace("RUN", run.toString()))
                .toArray(String[]::new));
    FolderChoice.takeNamedRun(train.options);
    return train;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--resume RUN",
        "--resume=RUN",
        "RUN --resume",
        "--resume --epochs 2 RUN",
        "--resume RUN --out RUN",
        "--out RUN --resume RUN",
        "a.conf --resume RUN",
        "--resume RUN a.conf",
        "--resume a.conf --out RUN",
        "--resume RUN -- python3 --out RUN"
      })
  void aFolderIsTheRunAndAFileTheConfiguration(String line) throws IOException {
    TrainCommand train = parse(line);

    assertThat(train.options.resume).isTrue();
    assertThat(train.options.out).isEqualTo(run);
    assertThat(train.options.conf).isEqualTo(line.contains("a.conf") ? Path.of("a.conf") : null);
    assertThat(train.program().command).hasSize(line.contains("python3") ? 3 : 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--resume", "--resume=true", "--resume a.conf", "--resume -- RUN"})
  void withoutAFolderTheNewestRunIsMeant(String line) throws IOException {
    TrainingOptions options = parse(line).options;

    assertThat(options.resume).isTrue();
    assertThat(options.out).isNull();
  }

  @Test
  void aMissingOrASecondFolderIsNamed() {
    String missing = run.resolve("missing").toString();

    assertThat(InProcessCli.call("simulate", "--resume", missing).err())
        .contains("--resume: ", missing);
    assertThat(InProcessCli.call("train", "--resume", run.toString(), "--out", missing).err())
        .contains("expected one folder");
  }
}
