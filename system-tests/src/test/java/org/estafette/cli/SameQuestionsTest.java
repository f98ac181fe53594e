package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.format.model.PretrainedModelsTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code evaluate} asks a base and its fine-tune the same questions. */
@Tag("system")
final class SameQuestionsTest {
  private static final String MODEL = PretrainedModelsTest.folder("stories260K").toString();

  @TempDir Path dir;

  private void call(String line) throws Exception {
    InProcessCli.Result result =
        InProcessCli.call(
            dir,
            Stream.of(line.split(" "))
                .map(word -> word.replace("@", dir.toString()).replace("MODEL", MODEL))
                .toArray(String[]::new));
    assertThat(result.status()).as(result.err()).isZero();
  }

  private void write(String name, int from, int to) throws Exception {
    Files.write(
        Files.createDirectories(dir.resolve("set")).resolve(name),
        IntStream.range(from, to)
            .mapToObj("{\"prompt\": \"Say\", \"completion\": \"%d\"}"::formatted)
            .toList());
  }

  private List<String> asked(String arguments) throws Exception {
    call("evaluate " + arguments + " --score exact --tokens 1 --answers @/answers.jsonl");
    List<String> expected = new ArrayList<>();
    for (String line : Files.readAllLines(dir.resolve("answers.jsonl"))) {
      expected.add(new ObjectMapper().readTree(line).get("expected").asText());
    }
    return expected;
  }

  @Test
  void bothShouldGetTheTestFilesOrWhatTheRunHasHeldOut() throws Exception {
    write("train.jsonl", 0, 20);
    write("test.jsonl", 20, 22);
    call(
        "simulate --model MODEL --data @/set --validation 0.2 --seed 7 --lora --workers 1 --context"
            + " 32 --batch 1 --tokens 64 --set evaluation.sample=0 --plain --out @/run");
    assertThat(asked("@/run --data @/set"))
        .containsExactlyInAnyOrder("20", "21")
        .isEqualTo(asked("MODEL --data @/set"));
    assertThat(asked("@/run")).hasSize(4).isEqualTo(asked("MODEL --data @/run"));
  }
}
