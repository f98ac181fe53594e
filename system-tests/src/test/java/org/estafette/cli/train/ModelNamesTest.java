package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.gguf.GgufFile;
import org.estafette.format.hub.LocalHub;
import org.estafette.format.model.TinyFolders;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.model.BaseSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Commands take names on the Hub, and a run keeps its commit. "#" is the test's folder. */
@Tag("system")
final class ModelNamesTest {
  private static final String TEXT =
      " --data #/text.txt --set data.cache=#/cache --set model.context=16 --set model.batch=1";
  private static final String START =
      "simulate --tokens 100 --out #/run --workers 1 --plain --set evaluation.batches=1"
          + " --set evaluation.sample=0 --set compute.precision=float32"
          + TEXT;

  @TempDir Path dir;
  private LocalHub hub;
  private String commit;
  private String pinned;

  @BeforeEach
  void publish() throws IOException {
    hub = new LocalHub(true);
    hub.use(dir.resolve("home"));
    commit = hub.publish("org/tiny", "main", TinyFolders.model(dir.resolve("base"), ""));
    pinned = "org/tiny@" + commit;
    Files.writeString(dir.resolve("text.txt"), "The robot liked to count.\n".repeat(60));
  }

  @AfterEach
  void stop() {
    hub.close();
  }

  private String[] words(String command) {
    return command.replace("#", dir.toString()).split(" ");
  }

  private String run(String command) {
    InProcessCli.Result result = InProcessCli.call(words(command));
    assertThat(result.status()).as("%s: %s", command, result.err()).isZero();
    return result.out();
  }

  private RunConfig recorded() {
    return ConfigReader.recorded(dir.resolve("run/config.conf"));
  }

  private RunConfig resumed(String arguments) throws IOException {
    return FolderChoice.open(
            CommandLine.populateCommand(
                new TrainingOptions(), words("--resume --out #/run" + arguments)))
        .config();
  }

  /** The model gets new weights, and the commands run on a machine that has never seen it. */
  private void moveOn() throws IOException {
    TinyFolders.weights(dir.resolve("base"), "", name -> name, 1);
    hub.publish("org/tiny", "main", dir.resolve("base"));
    hub.use(dir.resolve("other-home"));
    hub.downloads();
  }

  @Test
  void adaptersShouldKeepTheCommitOfTheirBaseOnAnotherMachine() throws IOException {
    run(START + " --model org/tiny --set model.lora.rank=2");
    assertThat(recorded().model().init()).isEqualTo(pinned);
    assertThat(BaseSettings.tokenizer(recorded())).isEqualTo(pinned);
    Path checkpoint = CheckpointLocator.open(dir.resolve("run")).folder();
    JsonNode adapter =
        new ObjectMapper().readTree(checkpoint.resolve("adapter_config.json").toFile());
    assertThat(adapter.get("base_model_name_or_path").asText()).isEqualTo("org/tiny");
    assertThat(adapter.get("revision").asText()).isEqualTo(commit);
    try (Stream<Path> files = Files.walk(dir.resolve("run"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
            .doesNotContain(LocalHub.TOKEN, dir.resolve("home").toString());
      }
    }
    String text = run("generate #/run --tokens 5 --temperature 0 --prompt The");

    moveOn();
    assertThat(run("generate #/run --tokens 5 --temperature 0 --prompt The")).isEqualTo(text);
    run("evaluate #/run --batches 1");
    run("checkpoint export #/run #/out");
    for (String again : new String[] {"", " --model org/tiny", " --base org/tiny"}) {
      assertThat(resumed(again).model().init()).isEqualTo(pinned);
    }
    assertThat(hub.downloads()).containsOnlyOnce("model.safetensors");
    assertThat(InProcessCli.call(words("generate #/run --base org/tiny")).err())
        .contains("not the base model that training began with");
  }

  @Test
  void adaptersOfAMultimodalModelShouldHaveTheNamesThatPeftLoads() throws IOException {
    String gemma = "'model_type': 'gemma3_text', 'head_dim': 4, 'num_key_value_heads': 1";
    Path whole = TinyFolders.model(dir.resolve("whole"), gemma);
    TinyFolders.weights(whole, gemma, name -> "language_model." + name, 0);
    Files.writeString(
        whole.resolve("config.json"),
        "{\"model_type\": \"gemma3\", \"text_config\": " + TinyFolders.config(gemma) + "}");
    String revision = hub.publish("org/whole", "main", whole);
    run(START + " --model org/whole --set model.lora.rank=2");
    try (WeightFiles adapter =
        WeightFiles.open(CheckpointLocator.open(dir.resolve("run")).folder())) {
      assertThat(adapter.names()).allMatch(name -> name.contains(".language_model."));
    }
    run("checkpoint export #/run #/tuned.gguf --dtype f32");
    run("checkpoint export #/run #/merged --dtype f32");
    run("checkpoint export #/merged #/merged.gguf --dtype f32");
    GgufFile tuned = GgufFile.read(dir.resolve("tuned.gguf"));
    assertThat(tuned.floats()).isEqualTo(GgufFile.read(dir.resolve("merged.gguf")).floats());
    assertThat(tuned.metadata().toString()).doesNotContain(revision);
  }

  @Test
  void preferencesShouldTakeAnAdapterByName() throws IOException {
    Path adapter =
        TinyFolders.adapter(
            dir.resolve("adapter"),
            "'target_modules': ['q_proj'], 'base_model_name_or_path': 'org/tiny'",
            TinyFolders.queries(2, 0, 1));
    hub.publish("org/adapter", "main", adapter);
    String pair = "{\"prompt\": \"Tom had %d.\", \"chosen\": \" Yes\", \"rejected\": \" No\"}";
    Files.write(
        dir.resolve("pairs.jsonl"),
        IntStream.range(0, 40).mapToObj(i -> pair.replace("%d", "" + i)).toList());
    String start = START.replace("text.txt", "pairs.jsonl").replace("context=16", "context=32");
    assertThat(run(start + " --model org/adapter --set model.lora.rank=2")).contains("dpo");
    hub.use(dir.resolve("other-home"));
    run("evaluate #/run");
  }

  @Test
  void namesInAFileShouldBeRecordedWithTheirCommits() throws IOException {
    Files.writeString(
        dir.resolve("run.conf"),
        "estafette { model.kind = pretrained, model.init = \"org/tiny\","
            + " data.tokenizer = \"org/tiny\", model.pretrained.config = "
            + ConfigUtil.quoteString(TinyFolders.config(""))
            + " }");
    run(START + " #/run.conf");
    assertThat(recorded().model().init()).isEqualTo(pinned);
    moveOn();
    RunConfig again = resumed(" #/run.conf");
    assertThat(again.model().init()).isEqualTo(pinned);
    assertThat(BaseSettings.tokenizer(again)).isEqualTo(pinned);
    run("evaluate #/run --batches 1");
    assertThat(hub.downloads()).contains("tokenizer.json").doesNotContain("model.safetensors");
  }

  @Test
  void newModelShouldTakeOnlyTheTokenizerOfAName() {
    run(START + " --tokenizer org/tiny --set model.gpt.layers=1 --set model.gpt.width=16");
    assertThat(BaseSettings.tokenizer(recorded())).isEqualTo(pinned);
    assertThat(hub.downloads()).doesNotContain("model.safetensors");
  }

  @Test
  void nameShouldGiveWhatItsFolderGives() {
    String sample = " --tokens 5 --temperature 0 --prompt The";
    assertThat(run("generate org/tiny" + sample)).isEqualTo(run("generate #/base" + sample));
    assertThat(run("evaluate org/tiny --batches 1" + TEXT)).contains("org/tiny");
    run("checkpoint export " + pinned + " #/out");
    InProcessCli.Result misspelt = InProcessCli.call("generate", "org/tyni");
    assertThat(misspelt.status()).isEqualTo(ExitStatus.CHECKPOINT.code());
    assertThat(misspelt.err()).contains("no such folder", "no such model");
  }
}
