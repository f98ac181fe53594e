package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.format.model.TinyFolders;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.memory.Saving;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunInputs;
import org.estafette.training.run.RunParts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** What a command line becomes and what its first lines say, without training. */
final class HyperparameterOptionsTest {
  private static final String CHATS =
      "--model MODEL --data @/chats.jsonl --set data.cache=@/cache ";

  @TempDir Path dir;

  @BeforeEach
  void writeFiles() throws IOException {
    Files.writeString(dir.resolve("plain.conf"), "estafette { inner.rate = 0.5, model.batch = 3 }");
    Files.writeString(dir.resolve("tuned.conf"), "estafette { tuning = on }");
    Files.writeString(
        dir.resolve("muon.conf"), "estafette { tuning = on, inner.optimizer = muon }");
    Files.write(
        dir.resolve("chats.jsonl"),
        IntStream.range(0, 100)
            .mapToObj(i -> "{\"prompt\": \"Tom had " + i + ".\", \"completion\": \"A red ball.\"}")
            .toList());
  }

  private TrainingOptions parse(String line) throws IOException {
    String model = PretrainedModelsTest.folder("stories260K").toString();
    String[] words =
        Stream.of(line.split(" "))
            .filter(word -> !word.isEmpty())
            .map(word -> word.replace("MODEL", model).replace("@", dir.toString()))
            .toArray(String[]::new);
    return CommandLine.populateCommand(new TrainingOptions(), words);
  }

  private RunConfig read(String line) throws IOException {
    TrainingOptions options = parse(line);
    return options.withModel(options.request()).resolve();
  }

  private RunConfig resume(String begun, String line) throws IOException {
    Path recorded = Files.writeString(dir.resolve("config.conf"), ConfigWriter.render(read(begun)));
    TrainingOptions options = parse(line);
    return options.withModel(options.request().resuming(recorded)).resolve();
  }

  private RunParts open(String line) throws IOException {
    return open(line, _ -> {});
  }

  private RunParts open(String line, Consumer<String> notices) throws IOException {
    try (RunInputs inputs =
        FolderChoice.open(parse(line)).openInputs(ReadProgress.NONE, Notices.asLines(notices))) {
      return RunBuilder.build(inputs);
    }
  }

  private static Map<String, Object> apartFromTheRate(RunConfig config) {
    return config.source().withoutPath("estafette.inner.rate").root().unwrapped();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "@/plain.conf",
        "@/tuned.conf",
        "--model MODEL --lora",
        "--set inner.optimizer=sgd",
        "--stages 2 --set stages.schedule=stash"
      })
  void theRateShouldChangeNothingElse(String line) throws IOException {
    RunConfig config = read(line + " --lr 2e-4");

    assertThat(config.inner().rate()).isEqualTo(2e-4);
    assertThat(apartFromTheRate(config)).isEqualTo(apartFromTheRate(read(line)));
  }

  @Test
  void theKeyOfTheRateShouldMeanWhatTheOptionMeans() throws IOException {
    assertThat(read("--set inner.rate=2e-4").source()).isEqualTo(read("--lr 2e-4").source());
  }

  @Test
  void aResumedRunShouldKeepItsOptimizerAndTheLastRate() throws IOException {
    RunConfig changed = resume("", "--lr 0.005");

    assertThat(changed.inner().optimizer().name()).isEqualTo("muon");
    assertThat(changed.inner().rate()).isEqualTo(0.005);
    assertThat(resume("--lr 0.005", "").inner()).isEqualTo(changed.inner());
  }

  @Test
  void theRateShouldNotBeScaledForNeighbours() throws IOException {
    try (RunParts parts = open(CHATS + "--lora --set strategy=gossip --lr 0.001")) {
      assertThat(parts.config().inner().rate()).isEqualTo(0.001);
    }
  }

  @Test
  void aRankShouldBringTheDefaultsOfLora() throws IOException {
    assertThat(read("--model MODEL --rank 4").source())
        .isEqualTo(read("--model MODEL --lora --set model.lora.rank=4").source())
        .isEqualTo(read("--model MODEL --set model.lora.rank=4").source());
  }

  @Test
  void withoutAModelARankShouldNeedAFileWithAdaptersAsLoraDoes() throws IOException {
    Files.writeString(dir.resolve("whole.conf"), ConfigWriter.render(read("--model MODEL")));
    Files.writeString(dir.resolve("lora.conf"), ConfigWriter.render(read("--model MODEL --lora")));

    for (String option : List.of("--lora", "--rank 8")) {
      assertThatThrownBy(() -> read("@/whole.conf " + option))
          .hasMessageStartingWith(option + " without a model to adapt");
    }
    assertThat(read("@/lora.conf --rank 8").source().root())
        .isEqualTo(read("@/lora.conf --lora --set model.lora.rank=8").source().root());
  }

  @Test
  void aGivenAdapterShouldCautionOnlyOfWhatItsUserHasSet() throws IOException {
    TinyFolders.model(dir.resolve("base"), "");
    TinyFolders.adapter(
        dir.resolve("adapter"), "'target_modules': ['q_proj']", TinyFolders.queries(2, 0, 1));

    assertThat(cautionsOfAdapter("--lora")).isEmpty();
    assertThat(cautionsOfAdapter("--rank 16"))
        .singleElement()
        .asString()
        .contains("model.lora.rank=16 (the given adapter keeps its rank of 2)");
    assertThat(cautionsOfAdapter("--lora --set model.lora.alpha=64 --set model.lora.targets=all"))
        .hasSize(2);
    assertThat(cautionsOfAdapter("--lora --set model.lora.targets=q_proj")).isEmpty();
  }

  private List<String> cautionsOfAdapter(String line) throws IOException {
    List<String> notices = new ArrayList<>();
    // The base has random weights, so some of its tokens look as if it had never learned them.
    String accepted = " --set model.lora.tokens=";
    open(CHATS.replace("MODEL", "@/adapter") + line + accepted, notices::add).close();
    return notices.stream().filter(notice -> notice.contains("no effect")).toList();
  }

  @Test
  void aStepOfPreferencesShouldCountPairs() throws IOException {
    String pair =
        "{\"prompt\": \"Tom had %d.\", \"chosen\": \"A ball.\", \"rejected\": \"A box.\"}";
    Files.write(
        dir.resolve("chats.jsonl"), IntStream.range(0, 100).mapToObj(pair::formatted).toList());

    // A sequence has room for only one answer.
    try (RunParts parts = open(CHATS + "--lora --batch 2 --context 24 --epochs 1")) {
      assertThat(parts.overview().mainFacts().get("step")).contains("on average 2.0 pairs of ");
    }
  }

  @Test
  void aResumedRunShouldKeepItsRank() throws IOException {
    assertThat(resume("--model MODEL --rank 4", "--rank 4").model().lora()).isPresent();
    assertThatThrownBy(() -> resume("--model MODEL --rank 4", "--rank 8"))
        .hasMessageStartingWith("--rank 8 for a run that began with rank 4");
  }

  @Test
  void onlyTheNumberOfPartsShouldKeepAStepFromBeingDividedToSaveMemory() throws IOException {
    assertThat(Saving.allowed(read("@/plain.conf --batch 8"), true, true)).contains(Saving.BATCH);
    assertThat(Saving.allowed(read("--set model.batch=8"), true, true)).contains(Saving.BATCH);
    assertThat(Saving.allowed(read("--set model.accumulate=1"), true, true))
        .doesNotContain(Saving.BATCH);
  }

  @Test
  void theBatchShouldBeTheWholeStep() throws IOException {
    RunConfig divided = read("--batch 12 --set model.accumulate=4");

    assertThat(divided.model().batch()).isEqualTo(3);
    assertThat(divided.model().stepBatch()).isEqualTo(12);
    assertThat(read("@/plain.conf --batch 12").model().stepBatch()).isEqualTo(12);
    assertThat(resume("--set model.accumulate=4", "--batch 6").model().stepBatch()).isEqualTo(6);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --lr 0                                  | --lr 0 (expected a number above 0
          --lr NaN                                | --lr NaN (expected a number above 0
          --batch 0                               | --batch 0 (expected >= 1)
          --context=-1                            | --context -1 (expected >= 1)
          --model MODEL --rank 0                  | --rank 0 (expected >= 1; without
          --rank 4                                | --rank 4 without a model to adapt
          --lr 1e-4 --set inner.rate=0.1          | --lr 0.0001 and --set inner.rate (expected only
          --context 8 --set model.context=16  | --context 8 and --set model.context
          --batch 8 --set model.batch=2           | add --set model.accumulate=PARTS
          --batch 8 --set model.accumulate=3      | expected a multiple of 3
          """)
  void shouldRefuseWithTheOptionsName(String line, String message) {
    assertThatThrownBy(() -> read(line))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --model MODEL --set inner.optimizer=muon        | muon gets the learning rate that was chosen for AdamW
          @/muon.conf                                     |
          --model MODEL --context 9999                    | longer than the 512 that the model was made for
          @/muon.conf --lr 0.01                           |
          --set inner.optimizer=muon                      |
          --model MODEL --rank 4                          |
          """)
  void aKeyThatMeansLessThanItSeemsShouldGetOneLine(String line, String note) throws IOException {
    List<String> notes =
        SettingNotes.of(parse(line), read(line)).stream().map(Notice::indented).toList();

    assertThat(notes).hasSize(note == null ? 0 : 1).allMatch(said -> said.contains(note));
  }

  @Test
  void aFineTuneShouldBeginWithWhatItsUserHasToKnow() throws IOException {
    try (RunParts parts = open(CHATS + "--rank 4 --lr 2e-4 --batch 2 --context 64")) {
      assertThat(parts.overview().mainFacts())
          .containsEntry(
              "adapters",
              "LoRA of rank 4 and alpha 64 on all matrices of the blocks; also the"
                  + " embeddings of </s>")
          .containsEntry("training", "adamw at rate 0.0002")
          .doesNotContainKey("strategy");
      assertThat(parts.overview().mainFacts().get("step"))
          .startsWith("2 sequences with a context of 64 tokens; on average ");
      assertThat(parts.overview().mainChoices()).isEmpty();
      assertThat(parts.overview().facts()).containsKey("strategy");
      assertThat(parts.overview().choices()).isNotEmpty();
    }
  }

  @Test
  void aFineTuneShouldShowTheMergingThatItsUserHasChanged() throws IOException {
    try (RunParts parts = open(CHATS + "--lora --set outer.rule=nesterov --set outer.rate=0.25")) {
      assertThat(parts.overview().mainFacts().get("strategy")).contains("nesterov");
      assertThat(parts.config().server().outer().byAgreement()).as("the scheduler stays").isTrue();
    }
  }

  @Test
  void theDefaultsOfAModelShouldYieldToAKeyUnderAnyOfItsNames() throws IOException {
    RunConfig config = read("--model MODEL --set model.context=64 --set estafette.inner.rate=0.5");
    assertThat(config.model().context()).isEqualTo(64);
    assertThat(config.inner().rate()).isEqualTo(0.5);
  }
}
