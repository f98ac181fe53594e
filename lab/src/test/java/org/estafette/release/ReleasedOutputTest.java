package org.estafette.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.estafette.training.config.Releases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scripts that read the JSON or the exit status of any release still find what they look for. */
final class ReleasedOutputTest {
  private static final Path ROOT = Path.of(System.getProperty("estafette.root", ".."));

  @TempDir Path dir;

  /** One list of all releases together, so that each command is called only once. */
  private static Map<String, Set<String>> released(String list) throws IOException {
    Map<String, Set<String>> all = new LinkedHashMap<>();
    for (Path file : Releases.files(list)) {
      Map<String, Set<String>> sections = Outline.read(file);
      assertThat(sections).as(file.toString()).isNotEmpty();
      sections.forEach(
          (name, lines) -> all.computeIfAbsent(name, _ -> new TreeSet<>()).addAll(lines));
    }
    return all;
  }

  private static void assertKept(Map<String, Set<String>> then, Map<String, Set<String>> now) {
    List<String> missing = new ArrayList<>();
    then.forEach((output, lines) ->
        lines.stream()
            .filter(line -> !now.getOrDefault(output, Set.of()).contains(line))
            .forEach(line -> missing.add(output + ": " + line)));
    assertThat(missing).as("keep it, and put what is new next to it").isEmpty();
  }

  private void replay(String list) throws Exception {
    Map<String, Set<String>> then = released(list);
    Map<String, Set<String>> now = new LinkedHashMap<>();
    SampleCalls calls = new SampleCalls(ROOT, dir);
    for (String line : then.keySet()) {
      now.put(line, calls.call(line));
    }
    assertKept(then, now);
  }

  @Test
  void recordsShouldKeepTheirFields() throws Exception {
    assertKept(released("fields.list"), RecordFields.byOutput());
  }

  @Test
  void commandsShouldKeepTheirFieldsAndStatuses() throws Exception {
    replay("calls.list");
  }

  @Tag("nightly")
  @Test
  void commandsThatTrainShouldKeepTheirFields() throws Exception {
    replay("training-calls.list");
  }

  @Test
  void exitStatusesShouldKeepTheirMeaning() throws Exception {
    for (Path file : Releases.files("exit-statuses.list")) {
      assertThat(Product.exitStatuses()).containsAll(Files.readAllLines(file));
    }
  }

  /** The compiler does not notice when a class that the recorder looks for is renamed. */
  @Test
  void theNextReleaseShouldBeRecordable() throws Exception {
    assertThat(ReleaseRecorder.options("", Product.commandLine())).contains("data show --count 1");
    assertThat(ReleaseRecorder.keys()).contains("estafette.inner.rate = 0.003");
  }
}
