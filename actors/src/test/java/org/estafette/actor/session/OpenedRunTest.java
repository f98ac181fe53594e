package org.estafette.actor.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.feed.ConfigSource;
import org.estafette.training.files.DataCheck;
import org.estafette.training.files.DataManifest;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

final class OpenedRunTest {
  @Test
  void eachRunShouldGetItsLogEvenIfLoggersExistAlready(@TempDir Path dir) throws Exception {
    Logger early = LoggerFactory.getLogger(OpenedRunTest.class);
    for (String name : List.of("first", "second")) {
      OpenedRun.fresh(ConfigReader.read(null, Map.of()), dir.resolve(name), ConfigSource.SAME)
          .begin();
      early.info("during the {} run", name);
    }
    assertThat(dir.resolve("first/logs/estafette.log"))
        .content()
        .contains("the first run")
        .doesNotContain("the second run");
    assertThat(dir.resolve("second/logs/estafette.log")).content().contains("the second run");
  }

  @Test
  void aRunThatCannotStartShouldCloseItsOwnLogOnly(@TempDir Path dir) throws Exception {
    OpenedRun first =
        OpenedRun.fresh(ConfigReader.read(null, Map.of()), dir.resolve("first"), ConfigSource.SAME);
    OpenedRun second = OpenedRun.fresh(first.config(), dir.resolve("second"), ConfigSource.SAME);
    RunFolder ofFirst = first.begin();
    RunFolder ofSecond = second.begin();
    first.rollBack(ofFirst);
    assertThat(LoggingDefaults.appender().getFile()).startsWith(ofSecond.path().toString());
    second.rollBack(ofSecond);
    assertThat(LoggingDefaults.appender().getFile()).isIn("/dev/null", "NUL");
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void aResumeThatCannotStartShouldLeaveTheOldManifest(@TempDir Path dir) throws Exception {
    Path text = TinyRuns.text(dir);
    Path manifest = dir.resolve("run/data-manifest.jsonl");
    RunFolder folder;
    try (RunParts parts = TinyRuns.parts(text)) {
      OpenedRun run = OpenedRun.fresh(parts.config(), dir.resolve("run"), ConfigSource.SAME);
      folder = run.checked(parts, _ -> {}).begin();
    }
    String before = Files.readString(manifest);
    Files.writeString(text, Files.readString(text).replace("fox", "dog"));
    try (RunParts parts = TinyRuns.parts(text)) {
      OpenedRun run =
          OpenedRun.resumed(folder, parts::config, parts.config(), DataCheck.Occasion.RESUME)
              .checked(parts, _ -> {});
      run.begin();
      assertThat(DataManifest.changes(folder)).hasSize(1);
      run.rollBack(folder);
    }
    assertThat(manifest).content().isEqualTo(before);
  }
}
