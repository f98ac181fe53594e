package org.estafette.training.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.training.checkpoint.Fixtures.assertWhole;
import static org.estafette.training.checkpoint.Fixtures.checkpoint;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.format.ForeignDisk;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.training.record.MetricsLog;
import org.estafette.training.record.RunFolder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A run's folder and its checkpoints on the disks of Windows and macOS. */
@Tag("system")
final class ForeignCheckpointTest {
  private static List<String> names(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.map(path -> path.getFileName().toString()).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("org.estafette.format.ForeignDisk#both")
  void aRunShouldWritePruneAndReadItsFiles(ForeignDisk disk) throws IOException {
    RunFolder run = RunFolder.create(disk.folder(), "a:b?", LocalDateTime.of(2026, 1, 2, 3, 4));
    run.writeConfig("first");
    run.writeConfig("second");
    ServerGenerations.Claim claim = ServerGenerations.claim(run.checkpoints(), 1, "host:1", 7);
    CheckpointStore store = new CheckpointStore(run.checkpoints(), 2);
    try (MetricsLog metrics = MetricsLog.open(run.metrics())) {
      for (int version = 1; version <= 4; version++) {
        claim.alive();
        store.write(checkpoint(version));
        assertWhole(store.latest().checkpoint());
        metrics.sync();
      }
    }
    assertThat(names(run.checkpoints()))
        .containsExactly("epochs", "version-00000003", "version-00000004");
    assertThat(ServerGenerations.run(run.checkpoints())).hasValue(7);
    assertThat(Files.readString(RunFolder.open(run.path()).config())).isEqualTo("second");
  }

  @ParameterizedTest
  @MethodSource("org.estafette.format.ForeignDisk#both")
  void theBestCheckpointShouldReplaceAnotherOfAnyVersion(ForeignDisk disk) throws IOException {
    CheckpointStore best = new CheckpointStore(disk.folder(), 1);
    for (int version : new int[] {5, 3, 3}) {
      assertWhole(best.replaceAll(checkpoint(version)));
    }
    assertThat(names(best.folder())).containsExactly("version-00000003");
  }

  @Test
  void aCheckpointThatIsBeingReadShouldStayWholeUntilALaterOne() throws IOException {
    try (ForeignDisk disk = ForeignDisk.windows()) {
      CheckpointStore store = new CheckpointStore(disk.folder(), 1);
      StoredCheckpoint first = CheckpointStore.open(store.write(checkpoint(1)));
      try (WeightFiles _ = first.openModel()) {
        store.write(checkpoint(2));
        assertThat(names(store.folder())).containsExactly("version-00000001", "version-00000002");
        assertWhole(first);
      }
      store.write(checkpoint(3));
      assertThat(names(store.folder())).containsExactly("version-00000003");
    }
  }

  /** A JVM fixes its line separator when it starts. */
  @Test
  void aManifestShouldBeTheSameWithTheLineEndsOfWindows() throws Exception {
    Process windows =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dline.separator=\r\n",
                "-cp",
                System.getProperty("java.class.path"),
                PrintManifest.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    byte[] printed = windows.getInputStream().readAllBytes();
    assertThat(windows.waitFor()).isZero();
    assertThat(new String(printed, UTF_8)).endsWith(PrintManifest.text());
  }

  static final class PrintManifest {
    static String text() {
      return new String(
          Manifest.encode(Manifest.SCHEMA, "run", 1, List.of(), Map.of("a", 1)), UTF_8);
    }

    public static void main(String[] args) {
      System.out.print(text());
      System.out.flush();
    }
  }
}
