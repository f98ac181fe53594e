package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JVM says nothing if it rejects the launcher's archive, and only starts more slowly. */
@Tag("system")
final class ClassArchiveTest {
  @TempDir Path dir;

  @Test
  void aRunShouldTakeMostOfItsClassesFromTheArchive() throws Exception {
    Path loaded = dir.resolve("loaded.txt");
    List<String> train = new ArrayList<>(List.of("train", "--out", dir + "/run"));
    TinyRuns.settings(TinyRuns.text(dir), "tokens", "640")
        .forEach((key, value) -> train.addAll(List.of("--set", key + "=" + value)));
    try (Programs programs = new Programs(dir)) {
      List<String> log = List.of("-Xlog:class+load:file=" + loaded + "::filecount=0");
      int status = programs.start(programs.prepare("train", log, train)).waitFor();
      assertThat(status).as(programs.output("train")).isZero();
    }
    List<String> own =
        Files.readAllLines(loaded).stream().filter(l -> l.contains("] org.estafette.")).toList();
    assertThat(own.stream().filter(line -> line.contains("source: shared objects file")).count())
        .isGreaterThan(own.size() * 3L / 4);
    assertThat(InProcessCli.ROOT.resolve("target/build.log"))
        .content()
        .doesNotContain("the rehearsal failed");
  }
}
