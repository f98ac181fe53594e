package org.estafette.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.cli.InProcessCli;
import org.estafette.format.model.PretrainedModelsTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code data show} prints. */
@Tag("system")
final class DataCommandTest {
  private static final Path MODEL = PretrainedModelsTest.folder("stories260K");

  @TempDir static Path dir;

  private static String show(Path data, String... more) {
    List<String> command = new ArrayList<>(List.of("data", "show", "--plain"));
    command.addAll(List.of("--model", MODEL.toString(), "--data", data.toString()));
    command.addAll(List.of("--set", "data.cache=" + dir.resolve("cache")));
    command.addAll(List.of(more));
    InProcessCli.Result result = InProcessCli.call(command.toArray(String[]::new));
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }

  @Test
  void completionsShouldBeShownInTheTemplateUnlessNoneIsChosen() throws Exception {
    String record = "{\"prompt\": \"Tom was\", \"completion\": \" happy\"}";
    Path file = Files.writeString(dir.resolve("completions.jsonl"), record);
    assertThat(show(file)).contains("User:", "Assistant:", "happy</s>]]");
    assertThat(show(file, "--chat-template", "none"))
        .contains("Tom was[[ happy</s>]]")
        .doesNotContain("User:");
  }

  @Test
  void textShouldBeShownInWindowsWithEachNoteOnce() throws Exception {
    Path file = Files.writeString(dir.resolve("a.txt"), "Tom had a ball.\n".repeat(300));
    assertThat(show(file, "--context", "32", "--chat-template", "none"))
        .contains("windows of 32 tokens", "window 3", "had a ball.")
        .containsOnlyOnce("have no effect");
  }
}
