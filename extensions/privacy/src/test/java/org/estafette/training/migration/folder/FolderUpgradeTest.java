package org.estafette.training.migration.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.estafette.algorithm.privacy.PrivacyAccount;
import org.estafette.algorithm.privacy.PrivacyAccount.Rounds;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Releases;
import org.estafette.training.feature.privacy.EarlierSpending;
import org.estafette.training.feature.privacy.PrivacyLedger;
import org.estafette.training.migration.FolderFormat;
import org.estafette.training.record.FolderContents;
import org.estafette.training.record.RunFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FolderUpgradeTest {
  /** Release 0.2.0 trained it for 20 rounds with two noises, and wrote no ledger. */
  private static final String PRIVATE = "1e0611e0/private-resumed";

  @TempDir Path dir;

  private RunFolder copy(String run) throws IOException {
    Path from = Releases.FOLDER.resolve(run);
    Path to = Files.createTempDirectory(dir, "copy").resolve("run");
    try (Stream<Path> all = Files.walk(from)) {
      for (Path file : all.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
    return new RunFolder(to);
  }

  private static Map<Path, String> contents(Path folder) throws IOException {
    Map<Path, String> contents = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        contents.put(folder.relativize(file), Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return contents;
  }

  private static List<Rounds> spent(RunFolder folder) throws IOException {
    List<Rounds> all = new ArrayList<>(new PrivacyLedger(folder).read());
    all.addAll(EarlierSpending.unrecorded(folder));
    return all;
  }

  @ParameterizedTest
  @ValueSource(strings = {"d8cf15c/run-folders/quantized", "4bfdb558/scored", "ecd038d0c/named"})
  void anUpgradeShouldKeepTheSettingsAndTheCheckpoints(String run) throws IOException {
    RunFolder released = new RunFolder(Releases.FOLDER.resolve(run));
    RunFolder folder = copy(run);

    FolderUpgrade.run(folder);

    assertThat(FolderFormat.isEarlier(folder.config())).isFalse();
    assertThat(folder.config()).content().as("the comments").doesNotContain("format 1");
    assertThat(ConfigReader.recorded(folder.config()).source())
        .isEqualTo(ConfigReader.recorded(released.config()).source());
    assertThat(contents(folder.checkpoints())).isEqualTo(contents(released.checkpoints()));
    assertThat(new PrivacyLedger(folder).file()).doesNotExist();
  }

  @Test
  void readingAnEarlierFolderShouldWriteNothing() throws IOException {
    RunFolder folder = copy(PRIVATE);

    assertThat(ConfigReader.recorded(folder.config()).workers().count()).isEqualTo(4);
    assertThat(FolderContents.load(folder).config()).startsWith(FolderFormat.HEAD);
    assertThat(spent(folder)).isNotEmpty();

    assertThat(contents(folder.path())).isEqualTo(contents(Releases.FOLDER.resolve(PRIVATE)));
  }

  @ParameterizedTest
  @CsvSource({"1e0611e0/private, 5", PRIVATE + ", 20"})
  void theLedgerShouldGetEveryRoundOnce(String run, long rounds) throws IOException {
    RunFolder folder = copy(run);

    FolderUpgrade.run(folder);
    FolderUpgrade.run(folder);

    assertThat(new PrivacyAccount(new PrivacyLedger(folder).read()).rounds()).isEqualTo(rounds);
    assertThat(EarlierSpending.unrecorded(folder)).isEmpty();
  }

  @Test
  void anUpgradeThatFailsAtAnyWriteShouldLoseNothingAndBeCompletedByTheNext() throws IOException {
    RunFolder whole = copy(PRIVATE);
    List<Path> writes = List.copyOf(FolderUpgrade.files(whole).keySet());
    FolderUpgrade.run(whole);
    assertThat(writes).hasSizeGreaterThan(1).endsWith(whole.config());

    for (Path file : writes) {
      RunFolder folder = copy(PRIVATE);
      Path part = Files.createDirectory(folder.path().resolve(file.getFileName() + ".part"));

      assertThatIOException().isThrownBy(() -> FolderUpgrade.run(folder));

      // A process that is killed there leaves a part of the file.
      Files.delete(part);
      Files.writeString(part, "{\"torn".repeat(100_000));
      assertThat(FolderFormat.isEarlier(folder.config())).isTrue();
      assertThat(folder.readConfig()).isEqualTo(whole.readConfig());
      assertThat(spent(folder)).isEqualTo(spent(whole));

      FolderUpgrade.run(folder);

      assertThat(contents(folder.path())).isEqualTo(contents(whole.path()));
    }
  }

  @Test
  void upgradesAtTheSameTimeShouldGiveTheSameFolderAsOne() throws Exception {
    RunFolder alone = copy(PRIVATE);
    FolderUpgrade.run(alone);
    RunFolder folder = copy(PRIVATE);
    Callable<RunFolder> upgrade =
        () -> {
          FolderUpgrade.run(folder);
          return folder;
        };

    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      for (Future<RunFolder> done : threads.invokeAll(Collections.nCopies(4, upgrade))) {
        assertThat(contents(done.get().path())).isEqualTo(contents(alone.path()));
      }
    }
  }
}
