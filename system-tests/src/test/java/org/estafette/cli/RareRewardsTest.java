package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.format.model.PretrainedModelsTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several workers with a reward that is so rare that most of their rounds have no gradient. */
@Tag("system")
final class RareRewardsTest {
  private static final String RUN =
      " --plain --workers 3 --epochs 1 --batch 1 --group 3 --answer-tokens 8"
          + " --reward regex:(?s).*very.* --set evaluation.sample=0";

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "simulate --lora --set rewards.beta=0.1",
        "simulate --set strategy=sync --set outer.averaging=tokens --set outer.clip.median=2"
      })
  void noRoundShouldBeRefused(String options) throws IOException {
    Path problems =
        Files.write(
            dir.resolve("problems.jsonl"),
            IntStream.range(0, 40)
                .mapToObj(i -> "{\"prompt\": \"Tom got " + i + " toys.\"}")
                .toList());
    Path run = dir.resolve("run");
    List<String> command = new ArrayList<>(List.of((options + RUN).split(" ")));
    command.addAll(List.of("--model", PretrainedModelsTest.folder("stories260K").toString()));
    command.addAll(List.of("--data", problems.toString(), "--out", run.toString()));

    InProcessCli.Result result = InProcessCli.call(command.toArray(String[]::new));

    assertThat(result.status()).as(result.err()).isZero();
    JsonNode summary = new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    assertThat(summary.required("pushes").required("refused")).as(result.out()).isEmpty();
    assertThat(summary.required("worker_restarts").asInt()).isZero();
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "train --lora --set model.base=q8_0 --set exchange.overlap=on",
        "simulate --set strategy=gossip",
        "simulate --set strategy=relay",
        "simulate --set exchange.codec=1-bit",
        "simulate --set exchange.codec=4-bit --set exchange.overlap=on",
        "simulate --set exchange.codec=orq",
        "simulate --set exchange.codec=power",
        "simulate --set exchange.codec=top-k",
        "simulate --set exchange.codec=fragments",
        "simulate --set inner.optimizer=muon --set rewards.beta=0.1"
      })
  void norWithOtherMethods(String options) throws IOException {
    noRoundShouldBeRefused(options);
  }
}
