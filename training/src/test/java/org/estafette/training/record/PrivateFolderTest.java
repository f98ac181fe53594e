package org.estafette.training.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDateTime;
import org.estafette.platform.Platform;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisabledOnOs(OS.WINDOWS)
final class PrivateFolderTest {
  private static final String CLOSED = "rwx------";
  private static final String OPEN = "rwxr-xr-x";

  @TempDir Path dir;

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  private static Path open(Path path) throws IOException {
    return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(OPEN));
  }

  @Test
  void aNewRunShouldBeClosedWhetherItsFolderExistsOrNot() throws IOException {
    Path runs = open(Files.createDirectory(dir.resolve("runs")));
    assertThat(mode(RunFolder.create(runs, "a", LocalDateTime.MIN).path())).isEqualTo(CLOSED);
    assertThat(mode(RunFolder.createAt(runs.resolve("b")).path())).isEqualTo(CLOSED);
    Path empty = open(Files.createDirectory(runs.resolve("c")));
    assertThat(mode(RunFolder.createAt(empty).path())).isEqualTo(CLOSED);
    assertThat(mode(runs)).isEqualTo(OPEN);
  }

  @Test
  void theFolderOfAnEarlierReleaseShouldBeClosedWhenItGoesOnButNotWhenItIsRead()
      throws IOException {
    Path old = open(Files.createDirectory(dir.resolve("old")));
    Files.writeString(old.resolve("config.conf"), "");
    RunFolder folder = RunFolder.open(old);
    assertThat(mode(old)).isEqualTo(OPEN);
    folder.keepPrivate();
    assertThat(mode(old)).isEqualTo(CLOSED);
  }

  /** It changes what its process creates from then on, so it runs in one of its own. */
  public static final class TwoStarts {
    private TwoStarts() {}

    public static void main(String[] arguments) throws IOException {
      RunFolder folder = RunFolder.at(Path.of(arguments[0]));
      folder.writeConfig("");
      open(folder.config());
      Files.writeString(folder.metrics(), "");
      folder.keepPrivate();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFolderWithOtherUsesShouldStayOpenAndTheRunsFilesInItShouldNot(boolean current)
      throws Exception {
    Path shared = open(Files.createDirectory(dir.resolve("shared")));
    Path foreign = open(Files.createFile((current ? dir : shared).resolve("notes.txt")));
    Process process =
        new ProcessBuilder(
                "sh",
                "-c",
                "umask 0; exec \"$@\"",
                "sh",
                Platform.current().processes().java(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                TwoStarts.class.getName(),
                shared.toString())
            .directory((current ? shared : dir).toFile())
            .redirectErrorStream(true)
            .start();
    String output = String.join("\n", process.inputReader().readAllLines());
    assertThat(process.waitFor()).as(output).isZero();

    RunFolder folder = new RunFolder(shared);
    assertThat(mode(shared)).isEqualTo(OPEN);
    assertThat(mode(foreign)).isEqualTo(OPEN);
    assertThat(mode(folder.checkpoints())).isEqualTo(CLOSED);
    assertThat(mode(folder.config())).isEqualTo("rw-------");
    assertThat(mode(folder.metrics())).isEqualTo("rw-------");
  }
}
