package org.estafette.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.estafette.actor.session.PretrainedModel;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.print.ReadProgressPrinter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.model.TinyFolders;
import org.estafette.format.safetensors.Dtype;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.run.RunBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs and adapters know the model they began with, wherever it is. "@" is the test's folder. */
@Tag("system")
final class BaseModelCommandsTest {
  private static final String OPTIONS =
      " --tokens 200 --out @/run --data @/text.txt --workers 1 --plain --set model.batch=1"
          + " --set model.context=16 --set data.cache=@/cache --set evaluation.every=1"
          + " --set evaluation.batches=1 --set evaluation.sample=0 --set compute.precision=float32";
  private static final String START = "simulate" + OPTIONS;

  /** Slower to start, but it can be resumed after its end. */
  private static final String TRAIN =
      "train"
          + OPTIONS
          + " --set channel.term=512KiB --set akka.loglevel=WARNING"
          + " --set akka.cluster.singleton.hand-over-retry-interval=200ms";

  private static final String LORA = " --set model.lora.rank=2";
  private static final String RESUME = "train --resume --out @/run --plain --tokens 2000";
  private static final String DATA = " --data @/other.txt --set data.cache=@/cache";

  @TempDir Path dir;

  @BeforeEach
  void write() throws IOException {
    TinyFolders.model(dir.resolve("base"), "'torch_dtype': 'bfloat16'");
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < 200; i++) {
      text.append("Robot ").append(i).append(" liked to count with its friends.\n");
    }
    Files.writeString(dir.resolve("text.txt"), text);
    Files.writeString(dir.resolve("other.txt"), text.substring(0, 400));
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
    String json =
        run("evaluate " + model + DATA + " --json --set model.context=16 --set model.batch=1")
            .out();
    return new ObjectMapper().readTree(json).get("validation_loss").asDouble();
  }

  private Path checkpoint() throws IOException {
    return checkpoint("run");
  }

  private Path checkpoint(String run) throws IOException {
    try (Stream<Path> all = Files.list(dir.resolve(run).resolve("checkpoints"))) {
      return all.max(Path::compareTo).orElseThrow();
    }
  }

  private void writeAdapter() throws IOException {
    Map<String, int[]> tensors = TinyFolders.queries(2, 0, 1);
    tensors.put("model.norm.weight", new int[] {8});
    TinyFolders.adapter(
        dir.resolve("adapter"),
        "'target_modules': ['q_proj'], 'modules_to_save': ['norm']",
        tensors);
  }

  @Test
  void everyCommandShouldNameTheFileOfAReplacedBaseAndTakeTheRightOneFromElsewhere()
      throws IOException {
    run(TRAIN + " --model @/base" + LORA);
    double trained = loss("@/run");
    Files.move(dir.resolve("base"), dir.resolve("moved"));
    String[] commands = {
      RESUME, "generate @/run --tokens 1", "evaluate @/run", "checkpoint export @/run @/out"
    };
    for (String command : commands) {
      assertThat(refusal(command)).contains("--base DIR");
    }
    TinyFolders.model(dir.resolve("base"), "'torch_dtype': 'bfloat16'");
    TinyFolders.weights(dir.resolve("base"), "", UnaryOperator.identity(), 1);
    String differs = dir.resolve("base/model.safetensors") + " has SHA-256";
    for (String command : commands) {
      assertThat(refusal(command)).contains(differs);
    }
    assertThat(refusal(TRAIN + " --resume --model @/base" + LORA)).contains(differs);
    assertThat(loss("@/run --base @/moved")).isEqualTo(trained);
    for (String command : commands) {
      run(command + " --base @/moved");
    }
  }

  @Test
  void aNodeShouldRefuseAnotherBaseOrTokenizer() throws IOException {
    run(START + " --model @/base" + LORA);
    String sent =
        ConfigWriter.renderForNodes(ConfigReader.recorded(dir.resolve("run/config.conf")));
    Path own = TinyFolders.model(dir.resolve("own"), "'rope_theta': 5");
    RunConfig node =
        ConfigReader.joined(
            sent, ConfigReader.set(Map.of("model.init", TypedValues.absolute(own))));
    assertThatThrownBy(() -> open(node))
        .hasMessageContaining(own.resolve("config.json") + " has SHA-256");
    Path tokenizer = own.resolve("tokenizer.json"); // It has moved with the model.
    Files.writeString(tokenizer, Files.readString(tokenizer) + "\n");
    assertThatThrownBy(() -> open(node)).hasMessageContaining(tokenizer + " has SHA-256");
  }

  @Test
  void aRunShouldRefuseATokenizerWithOtherSettings() throws IOException {
    run(START + " --model @/base" + LORA);
    Path settings = dir.resolve("base/tokenizer_config.json");
    Files.writeString(settings, Files.readString(settings).replace("</s>", "<unk>"));
    assertThat(refusal(RESUME)).contains(settings + " has SHA-256");
  }

  @Test
  void trainingOnFromACheckpointShouldNeedOnlyTheBasesTokenizer() throws IOException {
    // The checkpoint's copy then differs: it names the tokenizer's class.
    Path settings = dir.resolve("base/tokenizer_config.json");
    Files.writeString(settings, Files.readString(settings).replace("tokenizer_class", "unused"));
    run(START + " --model @/base" + LORA);
    assertThat(
            PretrainedModel.open(Request.of(Settings.NONE), dir.resolve("run"), null).tokenizer())
        .isEqualTo(TypedValues.absolute(dir.resolve("base")));
  }

  @Test
  void aCopyOfAConfigurationShouldTakeAnotherModel() throws IOException {
    run(START + " --model @/base" + LORA);
    TinyFolders.model(dir.resolve("other"), "'rope_theta': 5");
    run("simulate @/run/config.conf --plain --out @/second --set model.init=@/other");

    Path first = checkpoint("run");
    Path second = checkpoint("second");
    assertThat(json(second.resolve("adapter_config.json")).get("base_model_name_or_path").asText())
        .isEqualTo(dir.resolve("other").toString());
    assertThat(json(second.resolve("base_model_sha256.json")).get("config.json"))
        .isNotNull()
        .isNotEqualTo(json(first.resolve("base_model_sha256.json")).get("config.json"));
    // The runs have the same seed and data, so only the model can make their losses differ.
    assertThat(json(dir.resolve("second/summary.json")).get("validation_loss"))
        .isNotEqualTo(json(dir.resolve("run/summary.json")).get("validation_loss"));
  }

  private static JsonNode json(Path file) throws IOException {
    return new ObjectMapper().readTree(file.toFile());
  }

  private static void open(RunConfig config) throws Exception {
    RunBuilder.open(config, new ReadProgressPrinter(System.err, true), notice -> {}).close();
  }

  @Test
  @Tag("nightly")
  void aGivenAdapterShouldBeTrainedOnOverItsOwnBase() throws IOException {
    writeAdapter();
    double given = loss("@/adapter");
    assertThat(Math.abs(given - loss("@/base"))).isGreaterThan(1e-2);
    String command = TRAIN + " --model @/adapter --set model.lora.rank=8 --set inner.rate=1e-9";
    assertThat(run(command).out())
        .contains("model.lora.rank=8 (the given adapter keeps its rank of 2)");
    run(command.replace("--tokens 200", "--resume --tokens 1000"));
    Files.move(dir.resolve("adapter"), dir.resolve("gone"));
    run(RESUME);
    assertThat(loss("@/run")).isCloseTo(given, within(1e-5));
    assertThat(Files.readString(checkpoint().resolve("adapter_config.json")))
        .contains("\"" + dir.resolve("base") + "\"", "modules_to_save");
  }

  @Test
  void withoutARankAnAdapterShouldBeMergedAndTheWholeModelTrained() throws IOException {
    writeAdapter();
    double given = loss("@/adapter");
    Files.move(dir.resolve("base"), dir.resolve("moved"));
    run(START + " --model @/adapter --base @/moved --set inner.rate=1e-9");
    assertThat(checkpoint().resolve("model.safetensors")).exists();
    assertThat(loss("@/run")).isCloseTo(given, within(1e-5));
  }

  @Test
  void aTrainedModelShouldBeExportedInItsOriginalType() throws IOException {
    run(START + " --model @/base --lr 0.03");
    Path config = checkpoint().resolve("config.json");
    assertThat(Files.readString(config)).containsPattern("\"torch_dtype\" *: \"float32\"");
    run("checkpoint export @/run/checkpoints @/out");
    try (WeightFiles weights = WeightFiles.open(dir.resolve("out"))) {
      assertThat(weights.get(TinyFolders.TABLE).dtype()).isEqualTo(Dtype.BF16);
    }
    assertThat(Files.readString(dir.resolve("out/config.json")))
        .doesNotContain("float32", "original");
  }

  @Test
  void aReleasedRunThatStackedAdaptersShouldKeepBoth() throws IOException {
    writeAdapter();
    RunConfig released =
        ConfigReader.read(
            null,
            Map.of(
                "model.init",
                TypedValues.absolute(dir.resolve("adapter")),
                "data.tokenizer",
                TypedValues.absolute(dir.resolve("adapter")),
                "model.lora.rank",
                "4"));
    Path conf = Files.writeString(dir.resolve("config.conf"), ConfigWriter.render(released));
    RunConfig resumed = ConfigReader.recorded(conf, BaseSettings.recorded(released, true));
    assertThat(BaseSettings.tokenizer(resumed)).isEqualTo(dir.resolve("adapter").toString());
    assertThat(resumed.model().init()).isEqualTo(dir.resolve("base").toString());
    assertThat(resumed.model().adapter()).isEqualTo(dir.resolve("adapter").toString());
    assertThat(resumed.model().loraConfig()).isEmpty();
    assertThat(BaseSettings.recorded(released, false).has("model.lora.config")).isTrue();
  }

  @Test
  void aModelWithoutATokenizerShouldNotBeFedBytes() throws IOException {
    Files.move(dir.resolve("base/tokenizer.json"), dir.resolve("tokenizer.json"));
    Files.delete(dir.resolve("base/tokenizer_config.json"));
    for (String command :
        new String[] {"generate @/base", "evaluate @/base" + DATA, START + " --model @/base"}) {
      assertThat(refusal(command)).contains("base has no tokenizer");
    }
    assertThat(run("checkpoint export @/base @/out").err()).contains("has no tokenizer");
    Files.createDirectory(dir.resolve("empty"));
    assertThat(refusal(START + " --model @/base --tokenizer @/empty"))
        .contains("empty has no tokenizer");
    run(START + " --model @/base --tokenizer @/tokenizer.json");
  }

  @Test
  void rowsThatCannotBeTrainedShouldBeRefused() {
    String rows = START + " --model @/base" + LORA + " --set model.lora.tokens=";
    assertThat(refusal(rows + "end")).contains("numbers of tokens");
    assertThat(refusal(rows + "512")).contains("expected numbers below 512");
    assertThat(refusal(rows + "2 --set model.lora.targets=lm_head")).contains("cannot load both");
  }

  @Test
  void theHeadShouldBeATarget() {
    String targets = "model.lora.targets=\"q_proj,lm_head\"";
    assertThat(run(START + " --model @/base --set " + targets + LORA).out())
        .contains("and 1,104 in adapters");
  }

  @Test
  void whatIsNotUsedShouldBeNamed() throws IOException {
    assertThat(refusal("generate @/base --base @/base")).contains("which is a whole model");
    assertThat(refusal(START + " --base @/base")).contains("a run that starts from no model");
    TinyFolders.weights(dir.resolve("base"), "'mlp_bias': true", UnaryOperator.identity(), 0);
    InProcessCli.Result result =
        run(START + " --model @/base --set model.lora.targets=\"q_proj,output\"" + LORA);
    assertThat(result.err()).contains("has no use for model.layers.0.mlp.down_proj.bias");
    assertThat(result.out()).contains("no matrix in the model's blocks is named output");
  }
}
