package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.model.PretrainedModelsTest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pretrained model is fine-tuned, sampled, evaluated and exported. */
@Tag("system")
final class PretrainedCommandsTest {
  private static final Path MODEL = PretrainedModelsTest.folder("stories260K");

  @TempDir static Path dir;
  private static Path text = Path.of("");

  /** A copy of the text: of a run's own data, only the validation part is evaluated. */
  private static Path measured = Path.of("");

  private static double before;

  @BeforeAll
  static void write() throws Exception {
    StringBuilder stories = new StringBuilder();
    for (int i = 0; i < 300; i++) {
      stories.append("Once upon a time, there was a robot named R").append(i % 7);
      stories.append(". It liked to count to ").append(i % 10).append(" with its friends.\n");
    }
    text = Files.writeString(dir.resolve("robots.txt"), stories);
    measured = Files.writeString(dir.resolve("measured.txt"), stories);
    before = loss(MODEL.toString());
  }

  private static InProcessCli.Result call(String... command) throws Exception {
    InProcessCli.Result result = InProcessCli.call(dir, command);
    assertThat(result.status()).as(result.err()).isZero();
    return result;
  }

  /** Loss on the whole text. */
  private static double loss(String model) throws Exception {
    InProcessCli.Result result =
        call(
            "evaluate",
            model,
            "--data",
            measured.toString(),
            "--json",
            "--set",
            "data.cache=" + dir.resolve("cache"),
            "--set",
            "model.context=64",
            "--set",
            "model.batch=4");
    return new ObjectMapper().readTree(result.out()).get("validation_loss").asDouble();
  }

  private static Path train(String name, String... more) throws Exception {
    Path run = dir.resolve(name);
    List<String> command =
        new ArrayList<>(
            List.of("train", "--model", MODEL.toString(), "--data", text.toString(), "--plain"));
    command.addAll(List.of("--workers", "2", "--tokens", "16000", "--out", run.toString()));
    for (String setting :
        List.of(
            "model.context=64",
            "model.batch=4",
            "channel.term=512KiB",
            "akka.loglevel=WARNING",
            "akka.cluster.singleton.hand-over-retry-interval=200ms",
            "data.cache=" + dir.resolve("cache"))) {
      command.addAll(List.of("--set", setting));
    }
    command.addAll(List.of(more));
    call(command.toArray(String[]::new));
    return run;
  }

  private static Path newest(Path run) throws IOException {
    try (Stream<Path> all = Files.list(run.resolve("checkpoints"))) {
      return all.filter(p -> p.getFileName().toString().startsWith("version-"))
          .max(Path::compareTo)
          .orElseThrow();
    }
  }

  @Test
  void fineTuningShouldLowerTheLossAndLeaveACompleteFolder() throws Exception {
    Path checkpoint = newest(train("whole"));
    assertThat(loss(checkpoint.toString())).isLessThan(before - 0.3);
    for (String name :
        List.of(
            "config.json",
            "generation_config.json",
            "model.safetensors",
            "tokenizer.json",
            "tokenizer_config.json",
            "special_tokens_map.json")) {
      assertThat(checkpoint.resolve(name)).exists();
    }
    assertThat(Files.readAllBytes(checkpoint.resolve("tokenizer.json")))
        .isEqualTo(Files.readAllBytes(MODEL.resolve("tokenizer.json")));
    String result =
        call("generate", checkpoint.toString(), "--prompt", "Once", "--tokens", "30").out();
    assertThat(result).startsWith("Once").hasSizeGreaterThan(40);

    Path halves = dir.resolve("halves");
    call("checkpoint", "export", checkpoint.toString(), halves.toString(), "--dtype", "bfloat16");
    assertThat(halves.resolve("manifest.json")).doesNotExist();
    assertThat(Files.size(halves.resolve("model.safetensors")))
        .isLessThan(Files.size(checkpoint.resolve("model.safetensors")) * 6 / 10);
    assertThat(loss(halves.toString())).isLessThan(before - 0.3);
  }

  @Test
  void shouldSaveOnlyAdaptersAndMergeThemOnExport() throws Exception {
    String[] settings = {
      "--rank",
      "4",
      "--set",
      "model.lora.targets=\"q_proj,v_proj\"",
      "--set",
      "model.lora.alpha=8",
      "--lr",
      "0.01"
    };
    Path checkpoint = newest(train("adapters", settings));
    assertThat(checkpoint.resolve("model.safetensors")).doesNotExist();
    assertThat(checkpoint.resolve("adapter_config.json")).exists();
    // 5 blocks, each with 4·(64 + 64) elements for queries and 4·(64 + 32) for values.
    assertThat(Files.size(checkpoint.resolve("adapter_model.safetensors")))
        .isBetween(4L * 5 * 896, 4L * 5 * 896 + 4096);
    double adapted = loss(checkpoint.toString());
    assertThat(adapted).isLessThan(before - 0.1);
    Path merged = dir.resolve("merged");
    call("checkpoint", "export", checkpoint.toString(), merged.toString());
    assertThat(loss(merged.toString())).isCloseTo(adapted, within(1e-4));
  }

  @Test
  void whatCannotBeTrainedShouldBeNamed() throws Exception {
    Path odd = Files.createDirectory(dir.resolve("odd"));
    Files.writeString(
        odd.resolve("config.json"), "{\"model_type\": \"t5\", \"is_encoder_decoder\": true}");
    InProcessCli.Result result = InProcessCli.call(dir, "train", "--model", odd.toString());
    assertThat(result.status()).isEqualTo(ExitStatus.CHECKPOINT.code());
    assertThat(result.err())
        .contains("config.json: t5 is an encoder-decoder (expected a causal language model); use");
    Files.writeString(odd.resolve("config.json"), "{\"model_type\": \"gpt2\"}");
    Files.writeString(odd.resolve("pytorch_model.bin"), "");
    result = InProcessCli.call(dir, "generate", odd.toString());
    assertThat(result.err()).contains("pytorch_model.bin: a pickle").contains("save_pretrained");
  }
}
