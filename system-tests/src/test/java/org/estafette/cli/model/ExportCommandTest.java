package org.estafette.cli.model;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.gguf.GgufFile;
import org.estafette.format.hub.LocalHub;
import org.estafette.format.model.TinyFolders;
import org.estafette.format.tokenizer.BpeTrainer;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.format.tokenizer.WordCounts;
import org.estafette.platform.Platform;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs and models become GGUF files. "@" is the test's folder. */
@Tag("system")
final class ExportCommandTest {
  private static final String TEXT = "The robot liked to count with its friends.\n".repeat(60);
  private static final String START =
      "simulate --out @/run --workers 1 --plain --set data.cache=@/cache --set model.batch=1"
          + " --set evaluation.batches=1 --set evaluation.sample=0 --set compute.precision=float32";
  private static final String ON_TEXT = " --data @/text.txt --tokens 100 --set model.context=16";
  private static final String LORA =
      " --model @/base --lora --set model.lora.rank=2 --set inner.rate=0.003";
  private static final String GPT = " --set model.gpt.layers=1 --set model.gpt.width=16";

  @TempDir Path dir;

  @BeforeEach
  void write() throws IOException {
    Files.writeString(dir.resolve("text.txt"), TEXT);
  }

  private InProcessCli.Result call(String command) {
    return InProcessCli.call(command.replace("@", dir.toString()).split(" "));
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

  /** Exports into a folder of its own, so that the Modelfile has its usual name. */
  private GgufFile export(String model) throws IOException {
    run("checkpoint export @/" + model + " @/out/" + model + "/model.gguf --dtype f32");
    return GgufFile.read(dir.resolve("out").resolve(model).resolve("model.gguf"));
  }

  private void assertEqualsItsFolder(GgufFile direct, String model) throws IOException {
    run("checkpoint export @/" + model + " @/merged --dtype f32");
    GgufFile merged = export("merged");
    assertThat(direct.metadata()).isEqualTo(merged.metadata());
    assertThat(direct.floats()).isEqualTo(merged.floats());
  }

  @ParameterizedTest
  @CsvSource({"llama, attn_q", "phi3, attn_qkv", "gpt2, attn_qkv"})
  void adaptersShouldBeMergedAsInAFolder(String family, String queries) throws IOException {
    TinyFolders.model(dir.resolve("base"), "'model_type': '" + family + "'");
    run(START + ON_TEXT + LORA);
    GgufFile tuned = export("run");
    assertEqualsItsFolder(tuned, "run");
    Map<String, List<Float>> base = export("base").floats();
    for (String matrix : List.of(queries, "attn_output", "ffn_up", "ffn_down")) {
      String name = "blk.1." + matrix + ".weight";
      assertThat(tuned.floats().get(name)).as(name).isNotEqualTo(base.get(name));
    }
  }

  @Test
  void anAdapterThatUntiesItsBaseShouldBeMergedAsInAFolder() throws IOException {
    TinyFolders.model(dir.resolve("base"), "'tie_word_embeddings': true");
    Map<String, int[]> tensors = TinyFolders.queries(2, 0, 1);
    tensors.put(TinyFolders.HEAD, new int[] {512, 8});
    TinyFolders.adapter(
        dir.resolve("adapter"),
        "'target_modules': ['q_proj'], 'modules_to_save': ['lm_head']",
        tensors);
    GgufFile adapted = export("adapter");
    assertThat(adapted.floats().get("output.weight")).containsOnly(0.25f);
    assertEqualsItsFolder(adapted, "adapter");
  }

  @Test
  void theBestCheckpointOfABaseModelShouldBringThePlainTemplate() throws IOException {
    TinyFolders.model(dir.resolve("base"), "'max_position_embeddings': 64");
    Files.write(
        dir.resolve("chats.jsonl"),
        IntStream.range(0, 40)
            .mapToObj(i ->
                "{'messages': [{'role': 'user', 'content': 'Tom "
                    + i
                    + "?'}, {'role': 'assistant', 'content': 'A ball.'}]}")
            .map(line -> line.replace('\'', '"'))
            .toList());
    run(START + LORA + " --data @/chats.jsonl --tokens 500");
    GgufFile best = export("run/best");
    assertEqualsItsFolder(best, "run/best");
    assertThat(export("base").metadata()).doesNotContainKey("tokenizer.chat_template");
    assertThat(best.metadata().get("tokenizer.chat_template")).asString().contains("Assistant:");
    assertThat(best.metadata()).containsEntry("tokenizer.ggml.eos_token_id", 2);
    assertThat(dir.resolve("out/run/best/Modelfile"))
        .content()
        .contains("User:\n", "</s>\n\nUser:\n{{ .Content }}", "\n\nAssistant:\n{{ end }}")
        .endsWith("PARAMETER stop \"</s>\"\n");
    assertThat(dir.resolve("out/run/best/model.README.md"))
        .content()
        .contains("from `base`", "Data: `chats.jsonl`", "Validation loss before", "loss was lowest")
        .doesNotContain(dir.toString(), "Tom", "ball");
  }

  @Test
  void ourOwnGptShouldBringItsBytes() throws IOException {
    run(START + ON_TEXT + GPT);
    GgufFile file = export("run");
    assertThat(file.metadata())
        .containsEntry("general.architecture", "gpt2")
        .containsEntry("tokenizer.ggml.eos_token_id", 0);
    assertThat((List<?>) file.metadata().get("tokenizer.ggml.tokens")).hasSize(256);
    assertEqualsItsFolder(file, "run");
    Platform.current().files().deleteTree(dir.resolve("run/best"));
    assertThat(refusal("checkpoint export @/run/best @/best.gguf"))
        .contains("from its first validation on");
  }

  @Test
  void ourOwnGptShouldBringItsTrainedTokenizer() throws IOException {
    WordCounts words = new WordCounts();
    words.add(TEXT);
    Path folder = Files.createDirectory(dir.resolve("bpe"));
    for (Map.Entry<String, byte[]> file : BpeTrainer.train(words, 270).entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    run(START + ON_TEXT + GPT + " --tokenizer @/bpe");
    Tokenizer tokenizer = TokenizerFolder.open(folder);
    Map<String, Object> metadata = export("run").metadata();
    assertThat(metadata)
        .containsEntry("tokenizer.ggml.pre", "gpt-2")
        .containsEntry("tokenizer.ggml.eos_token_id", tokenizer.end().orElseThrow());
    assertThat((List<?>) metadata.get("tokenizer.ggml.merges")).isNotEmpty();
  }

  @Test
  void noFileShouldBeReplaced() throws IOException {
    TinyFolders.model(dir.resolve("base"), "");
    assertThat(run("checkpoint export @/base @/a.gguf").out()).contains("a.gguf, f16");
    assertThat(refusal("checkpoint export @/base @/a.gguf"))
        .contains("a.gguf already exists", "delete it, or choose another name");
    Files.delete(dir.resolve("a.gguf"));
    assertThat(run("checkpoint export @/base @/a.gguf").err()).doesNotContain("Modelfile");
    assertThat(run("checkpoint export @/base @/b.gguf --dtype Q8_0").err())
        .contains("Modelfile has other content", "q8_0 needs rows of a multiple of 32");
    assertThat(dir.resolve("Modelfile")).content().startsWith("FROM ./a.gguf\n");
    assertThat(dir.resolve("b.Modelfile")).content().startsWith("FROM ./b.gguf\n");
  }

  @Test
  void aModelWhoseChatsOllamaWouldGetWrongShouldHaveNoModelfile() throws IOException {
    Path base = TinyFolders.model(dir.resolve("base"), "");
    Files.writeString(
        base.resolve("chat_template.jinja"),
        "{% for m in messages %}{{ loop.index }}. {{ m.content }}{{ eos_token }}{% endfor %}");
    assertThat(run("checkpoint export @/base @/a.gguf").err()).contains("there is no Modelfile");
    assertThat(dir.resolve("a.gguf")).exists();
    assertThat(dir.resolve("Modelfile")).doesNotExist();
  }

  @Test
  void anExportShouldHaveACardAndTheLicenceOfItsBase() throws IOException {
    Path base = TinyFolders.model(dir.resolve("base"), "");
    Files.writeString(base.resolve("README.md"), "---\nlicense: gemma\n---\n# Tiny");
    Files.writeString(base.resolve("LICENSE"), "Be kind.");
    try (LocalHub hub = new LocalHub(true)) {
      hub.use(dir.resolve("home"));
      String commit = hub.publish("org/tiny", "main", base);
      hub.gated.add("org/tiny");
      String invite =
          " --invite --port 0 --set gateway.bind-host=127.0.0.1 --set management.port=0";
      String train = (START + ON_TEXT + LORA + invite).replace("simulate", "train");
      String terms = "org/tiny is gated, and its terms apply to all who join";
      assertThat(run(train.replace("@/base", "org/tiny")).out()).contains(terms);
      assertThat(run("invite --run @/run").out()).contains(terms);
      assertThat(hub.downloads()).doesNotContain("README.md", "LICENSE");

      hub.set("HF_HUB_OFFLINE", "1");
      assertThat(run("checkpoint export @/run @/offline").err()).contains("no licence of org/tiny");
      hub.set("HF_HUB_OFFLINE", "0");
      assertThat(run("checkpoint export @/run @/merged").err()).doesNotContain("licence");
      assertThat(dir.resolve("merged/LICENSE")).hasContent("Be kind.");
      assertThat(dir.resolve("merged/README.md"))
          .content()
          .startsWith("---\nlicense: \"gemma\"\nbase_model: \"org/tiny\"\n")
          .contains(
              "`org/tiny@" + commit, "`text.txt`", "rank 2", "rate of 0.003", "Validation loss: ")
          .doesNotContain(dir.toString(), "robot");

      hub.set("HF_HUB_OFFLINE", "1");
      assertThat(export("run").metadata())
          .containsEntry("general.license", "gemma")
          .containsEntry("general.base_model.0.name", "tiny");
      assertThat(dir.resolve("out/run/model.LICENSE")).hasContent("Be kind.");
    }
  }

  @Test
  void anotherFamilyShouldBeRefusedWithTheCommandsForTheConverter() throws IOException {
    TinyFolders.mixture(dir.resolve("base"));
    assertThat(refusal("checkpoint export @/base @/my$1.gguf --dtype q4_0"))
        .contains(
            "convert_hf_to_gguf.py '" + dir.resolve("my$1") + "' --outtype f16", "llama-quantize");
    assertThat(dir.toFile().list()).containsOnly("base", "text.txt");
  }

  private void recommend(String which) throws IOException {
    Path summary = dir.resolve("run/summary.json");
    ObjectNode json = (ObjectNode) new ObjectMapper().readTree(summary.toFile());
    json.withObjectProperty("verdict").put("recommended", which);
    Files.writeString(summary, json.toString());
  }

  private byte[] weightsOf(String model) throws IOException {
    Path out = dir.resolve("weights");
    run("checkpoint export @/" + model + " " + out);
    byte[] weights = Files.readAllBytes(out.resolve("model.safetensors"));
    Platform.current().files().deleteTree(out);
    return weights;
  }

  /**
   * Trains a run, and gives it the models of a shorter one as its best and an earlier checkpoint.
   */
  private void trainWithEarlierBest() throws IOException {
    TinyFolders.model(dir.resolve("base"), "");
    String start = START + ON_TEXT + " --model @/base --lr 0.01";
    run(start.replace("@/run", "@/short"));
    assertThat(run(start.replace("--tokens 100", "--tokens 200")).out())
        .containsPattern("best +\\S+best.version-\\d+ ");
    Platform.current().files().deleteTree(dir.resolve("run/best"));
    Files.move(dir.resolve("short/best"), dir.resolve("run/best"));
    Path earlier = CheckpointLocator.open(dir.resolve("short")).folder();
    Path place = dir.resolve("run/checkpoints").resolve(earlier.getFileName());
    if (!Files.exists(place)) {
      Files.move(earlier, place);
    }
  }

  @Test
  void aRunShouldStandForTheModelThatItsVerdictRecommends() throws IOException {
    trainWithEarlierBest();
    recommend("best");
    byte[] best = weightsOf("run/best");
    byte[] last = weightsOf("run/checkpoints");
    assertThat(weightsOf("run")).isEqualTo(best).isNotEqualTo(last);
    String greedy = " --prompt The --temperature 0 --tokens 20";
    assertThat(run("generate @/run" + greedy).out())
        .isEqualTo(run("generate @/run/best" + greedy).out());
    assertThat(run("evaluate @/run").err()).contains("the verdict recommends");
    String next = START.replace("@/run", "@/next") + ON_TEXT + " --model @/run";
    run(next);
    assertThat(dir.resolve("next/config.conf"))
        .content()
        .containsPattern("init ?[=:] ?\\S+best.{1,2}version-");

    recommend("none");
    assertThat(refusal("checkpoint export @/run @/none"))
        .contains("recommends none", dir.resolve("run/checkpoints").toString());
    assertThat(dir.resolve("none")).doesNotExist();
    recommend("last");
    assertThat(weightsOf("run")).isEqualTo(last);

    // A resumed run that is killed keeps the verdict on its earlier end.
    Files.copy(
        dir.resolve("short/summary.json"), dir.resolve("run/summary.json"), REPLACE_EXISTING);
    recommend("none");
    assertThat(weightsOf("run")).isEqualTo(last);
  }

  @Test
  void anEarlierCheckpointShouldNotPassForACorruptLastOne() throws IOException {
    trainWithEarlierBest();
    recommend("last");
    Path last = CheckpointLocator.open(dir.resolve("run")).folder();
    Files.writeString(last.resolve("config.json"), "{}");
    assertThat(refusal("checkpoint export @/run @/out")).contains("config.json");
  }

  @Test
  void aWeightThatFloat16CannotHoldShouldBeRefusedInAFolderToo() throws IOException {
    TinyFolders.model(dir.resolve("base"), "");
    Path adapter =
        TinyFolders.adapter(
            dir.resolve("adapter"),
            "'target_modules': ['q_proj'], 'lora_alpha': 2000000",
            TinyFolders.queries(2, 0, 1));
    assertThat(refusal("checkpoint export " + adapter + " @/out --dtype f16"))
        .contains("q_proj", "f16 cannot store", "--dtype bf16");
    assertThat(dir.resolve("out")).doesNotExist();
    run("checkpoint export " + adapter + " @/out --dtype bf16");
  }

  @Test
  void allTemplatesShouldComeFromTheHubAndReachBothForms() throws IOException {
    Path base = TinyFolders.model(dir.resolve("base"), "");
    Path named = Files.createDirectory(base.resolve("additional_chat_templates"));
    Files.writeString(base.resolve("chat_template.jinja"), "{{ messages[0].content }}:");
    Files.writeString(named.resolve("tool_use.jinja"), "{{ tools }}");
    Files.writeString(named.resolve("rag.jinja"), "{{ documents }}");
    try (LocalHub hub = new LocalHub(true)) {
      hub.use(dir.resolve("home"));
      hub.publish("org/tiny", "main", base);
      run((START + ON_TEXT + LORA).replace("@/base", "org/tiny"));
      run("checkpoint export @/run/checkpoints @/folder");
      assertThat(dir.resolve("folder/additional_chat_templates").toFile().list())
          .containsOnly("tool_use.jinja", "rag.jinja");
      assertThat(export("run/checkpoints").metadata())
          .containsEntry("tokenizer.chat_template.tool_use", "{{ tools }}")
          .containsEntry("tokenizer.chat_templates", List.of("rag", "tool_use"));
    }
  }

  @Test
  void aFullFineTuneShouldStayExactIfItsBaseIsGone() throws IOException {
    TinyFolders.model(dir.resolve("base"), "'dtype': 'bfloat16'");
    run(START + ON_TEXT + " --model @/base --lr 0.01");
    assertThat(run("checkpoint export @/run/checkpoints @/a").out()).contains("bfloat16");
    Files.move(dir.resolve("base"), dir.resolve("moved"));
    assertThat(run("checkpoint export @/run/checkpoints @/b").out()).contains("float32");
  }

  @Test
  void theWholeContextShouldBeKeptOnRequest() throws IOException {
    TinyFolders.model(
        dir.resolve("base"),
        "'model_type': 'mistral', 'num_key_value_heads': 2, 'sliding_window': 8,"
            + " 'max_position_embeddings': 64");
    assertThat(run("checkpoint export @/base @/a.gguf --long-context").err())
        .contains("with a context above 8 tokens, llama.cpp has no sliding window");
    assertThat(GgufFile.read(dir.resolve("a.gguf")).metadata())
        .containsEntry("llama.context_length", 64);
    assertThat(refusal("checkpoint export @/base @/a --long-context")).contains("ends in .gguf");
  }

  @Test
  void aRefusedExportShouldLeaveNothing() throws IOException {
    TinyFolders.model(dir.resolve("base"), "");
    Path out = Files.createDirectory(dir.resolve("out"));
    String command = "checkpoint export @/base @/out/a";
    assertThat(refusal(command + ".gguf --dtype q4_k_m")).contains("llama-quantize");
    assertThat(refusal(command + " --dtype q8_0")).contains("ends in .gguf");
    // The missing tensors are noticed only while the file is written.
    Files.writeString(dir.resolve("base/config.json"), TinyFolders.config("'mlp_bias': true"));
    assertThat(refusal(command + ".gguf")).contains("_proj.bias");
    assertThat(out).isEmptyDirectory();
  }
}
