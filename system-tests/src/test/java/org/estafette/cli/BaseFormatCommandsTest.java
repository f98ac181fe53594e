package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.stream.Stream;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.model.FileDigests;
import org.estafette.format.model.TinyFolders;
import org.estafette.kernel.WeightFormat;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code model.base} from training to the export. "@" is the test's folder. */
@Tag("system")
final class BaseFormatCommandsTest {
  private static final String CACHE = "ESTAFETTE_CACHE";
  private static final String OPTIONS =
      " --model @/base --tokens 200 --out @/run --data @/text.txt --workers 1 --plain"
          + " --set model.batch=1 --set model.context=16 --set data.cache=@/tokens"
          + " --set evaluation.batches=1 --set evaluation.sample=0 --set compute.precision=float32";
  private static final String CLUSTER =
      " --set channel.term=512KiB --set akka.loglevel=WARNING"
          + " --set akka.cluster.singleton.hand-over-retry-interval=200ms";
  private static final String LORA = " --set model.lora.rank=2 --set inner.rate=0.01";

  @TempDir Path dir;

  @BeforeEach
  void write() throws IOException {
    System.setProperty(CACHE, dir.resolve("cache").toString());
    TinyFolders.model(dir.resolve("base"), "'hidden_size': 32, 'intermediate_size': 64");
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < 200; i++) {
      text.append("Robot ").append(i).append(" liked to count with its friends.\n");
    }
    Files.writeString(dir.resolve("text.txt"), text);
    Files.writeString(dir.resolve("other.txt"), text.substring(0, 400));
  }

  @AfterEach
  void restore() {
    System.clearProperty(CACHE);
  }

  private InProcessCli.Result call(String command) {
    return InProcessCli.call(
        Arrays.stream(command.split(" "))
            .map(word -> word.replace("@", dir.toString()))
            .toArray(String[]::new));
  }

  private InProcessCli.Result run(String command) {
    InProcessCli.Result result = call(command);
    assertThat(result.status()).as("%s: %s", command, result.err()).isZero();
    return result;
  }

  private String refusal(String command) {
    InProcessCli.Result result = call(command);
    assertThat(result.status()).as(command).isNotIn(0, ExitStatus.UNEXPECTED.code());
    return result.err();
  }

  private double loss(String model) throws IOException {
    String data = " --data @/other.txt --set data.cache=@/tokens --set model.context=16";
    String json = run("evaluate " + model + data + " --json --set model.batch=1").out();
    return new ObjectMapper().readTree(json).get("validation_loss").asDouble();
  }

  private RunConfig recorded() {
    return ConfigReader.recorded(dir.resolve("run/config.conf"));
  }

  /** The newest checkpoint as the folder of an adapter that belongs to no run. */
  private void copyAdapter() throws IOException {
    Files.createDirectories(dir.resolve("adapter"));
    try (Stream<Path> all = Files.list(dir.resolve("run/checkpoints"));
        Stream<Path> files = Files.list(all.max(Path::compareTo).orElseThrow())) {
      for (Path file : files.filter(f -> !f.endsWith("manifest.json")).toList()) {
        Files.copy(file, dir.resolve("adapter").resolve(file.getFileName()));
      }
    }
  }

  @Test
  void anAdapterShouldBeUsedAndExportedOnTheFormatThatItWasTrainedOn() throws IOException {
    assertThat(run("simulate" + OPTIONS + LORA + " --base-format q4_0").out())
        .containsPattern("base +frozen in q4_0, \\d+ kB");
    copyAdapter();
    double trained = loss("@/run");
    double original = loss("@/run --base-format auto");
    assertThat(Math.abs(trained - original)).isGreaterThan(1e-3);
    assertThat(loss("@/adapter")).isCloseTo(trained, within(1e-5));
    assertThat(loss("@/adapter --set model.base=auto")).isCloseTo(original, within(1e-5));
    assertThat(run("generate @/adapter --tokens 3 --speed --threads 2").err())
        .contains("frozen in q4_0", "tokens/s");

    run("checkpoint export @/run/checkpoints @/merged");
    assertThat(loss("@/merged")).isCloseTo(trained, within(1e-4));
    String greedy = " --temperature 0 --tokens 8 --prompt Robot";
    assertThat(run("generate @/merged" + greedy).out())
        .isEqualTo(run("generate @/run/checkpoints" + greedy).out());
  }

  @Test
  void nodesAndAResumedRunShouldKeepTheFormat() {
    run("train" + OPTIONS + CLUSTER + LORA + " --base-format q8_0");
    assertThat(run("train --resume --out @/run --plain --tokens 400").out())
        .contains("frozen in q8_0")
        .doesNotContain("converting");
    assertThat(recorded().model().base()).contains(WeightFormat.Q8_0);
    assertThat(ConfigWriter.renderForNodes(recorded())).containsPattern("base *= *\"?q8_0");
  }

  @Test
  void aWholeModelShouldBeMeasuredInTheFormatThatIsAskedFor() throws IOException {
    assertThat(run("simulate" + OPTIONS + " --base-format q8_0").out())
        .contains("no effect in this run: model.base (needs adapters");
    for (String model : new String[] {"@/base", "@/run"}) {
      double stored = loss(model);
      assertThat(loss(model + " --base-format q8_0"))
          .isNotEqualTo(stored)
          .isCloseTo(stored, within(0.05));
    }
    assertThat(refusal("evaluate @/run --base-format q8_0 --gradients"))
        .contains("measured in float32");
  }

  @Test
  void onlyARunThatStartsShouldReadTheWeightsForTheirDigest() throws IOException {
    // Only the digest of a large file leaves a trace.
    Path config = dir.resolve("base/config.json");
    Files.writeString(config, Files.readString(config) + " ".repeat(1 << 24));
    Files.setLastModifiedTime(config, FileTime.fromMillis(0));
    String train = "train" + OPTIONS + CLUSTER + LORA + " --base-format q8_0";

    assertThat(run(train + " --dry-run").out()).contains("frozen in q8_0");
    assertThat(refusal(train + " --set compute.memory=1MB")).contains("memory");
    assertThat(dir.resolve("cache")).doesNotExist();

    run(train);
    assertThat(dir.resolve("cache/digests")).isNotEmptyDirectory();
    assertThat(recorded().model().digest()).contains("model.safetensors", "tokenizer.json");
    copyAdapter();
    assertThat(dir.resolve("adapter").resolve(FileDigests.NAME))
        .hasContent(recorded().model().digest());
  }

  @Test
  void wrongValuesShouldBeRefusedWithTheRightOnes() {
    assertThat(refusal("generate @/base --base-format q5_k")).contains("q5_k", "q8_0, q4_0");
    assertThat(refusal("simulate" + OPTIONS + LORA + " --base-format int8"))
        .contains("--base-format int8", "q8_0, q4_0");
    assertThat(refusal("generate @/base --threads 0")).contains("--threads 0 (expected >= 1)");
  }
}
