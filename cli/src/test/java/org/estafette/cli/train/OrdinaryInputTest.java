package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.cli.InProcessCli;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.format.model.TinyFolders;
import org.estafette.notice.Notices;
import org.estafette.training.config.RunConfig;
import org.estafette.training.run.RunInputs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** What a new fine-tune makes of its data and its tokenizer, without training. */
final class OrdinaryInputTest {
  private static final Path STORIES = PretrainedModelsTest.folder("stories260K");

  @TempDir Path dir;
  private final List<String> notices = new ArrayList<>();

  private Path csv(String header, String row) throws IOException {
    Stream<String> rows = IntStream.range(0, 60).mapToObj(i -> row.replace("N", String.valueOf(i)));
    return Files.write(dir.resolve("data.csv"), Stream.concat(Stream.of(header), rows).toList());
  }

  private RunConfig begin(Path model, Path data) throws IOException {
    TrainingOptions options =
        CommandLine.populateCommand(
            new TrainingOptions(),
            "--model=" + model,
            "--data=" + data,
            "--lora",
            "--context=32",
            "--set=data.cache=" + dir.resolve("cache"));
    try (RunInputs inputs =
        FolderChoice.open(options).openInputs(ReadProgress.NONE, Notices.asLines(notices::add))) {
      return inputs.plan().config();
    }
  }

  @Test
  void untrainedBytesOfTheAnswersShouldGetRows() throws IOException {
    RunConfig config = begin(STORIES, csv("prompt,completion", "^N,{a}"));
    assertThat(config.model().loraTokens()).contains(List.of(2, 126, 128));
    assertThat(notices).anyMatch(line -> line.contains("never learned </s>, \"{\", \"}\""));
  }

  @Test
  void aTokenWithoutARowShouldBeRefusedOnlyIfTheDataUsesIt() throws IOException {
    Path model = TinyFolders.model(dir.resolve("model"), "");
    Files.writeString(model.resolve("added_tokens.json"), "{\"<extra>\": 512}");
    begin(model, csv("prompt,completion", "N,b"));
    assertThat(notices).anyMatch(line -> line.endsWith("the data does not use <extra>"));
    for (String header : List.of("prompt,completion", "id,text")) {
      assertThatThrownBy(() -> begin(model, csv(header, "a,<extra> N is it")))
          .hasMessageContainingAll(
              "embeddings for 512, and the data uses <extra>", "resize_token_embeddings");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --lr 2e4 | --lr 20000 would ruin the model (expected a rate far below 1 for muon); did you mean --lr 2e-4?
          --workers -1 | --workers -1 (expected a whole number, 1
          --tokens 0 | --tokens 0 (expected a whole number >= 1)
          --validation no.txt | --validation
          --workers 2 --set workers.count=-1 | estafette.workers.count = -1 (--set workers.count)
          """)
  void anErrorShouldNameWhatWasTyped(String options, String message) throws Exception {
    InProcessCli.Result result = InProcessCli.call(dir, ("train --dry-run " + options).split(" "));
    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("estafette: " + message);
  }
}
