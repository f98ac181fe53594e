package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A size that is far too large is refused with its setting, before anything overflows. */
class AbsurdSizesTest {
  private static final Map<String, String> RUNS =
      Map.of(
          "table", "--data DATA/tables/both.csv --label outcome",
          "images",
              "--set data.kind=images --set model.kind=convnet --set data.images.rows=20 --set"
                  + " data.images.validation-rows=20",
          "text", "--data DATA/alice.txt",
          "chats", "--model DATA/stories260K --lora --data CHATS");

  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "table, --batch 100000000, smaller --batch",
    "table, --batch 3000000000, out of range",
    "table, --set model.batch=65536 --set model.accumulate=65536, at most 32767",
    "images, --batch 100000000, smaller --batch",
    "images, --set data.images.side=65536, data.images.side",
    "images, --set model.convnet.channels=[800000000], model.convnet",
    "images, --set data.kind=logistic --set data.logistic.rows=60000000, smaller rows",
    "text, --batch 2147483647, smaller --batch",
    "text, --set model.gpt.width=1000000, model.gpt",
    "text, --set model.gpt.layers=100000000, model.gpt.layers",
    "text, --set model.gpt.width=16384 --workers 500, fewer --workers",
    "chats, --context 2147483647, --context",
    "chats, --rank 2147483647, --rank",
    "chats, --reward exact --group 1024 --batch 10000, --group",
  })
  void itIsAUsageError(String run, String size, String remedy) throws IOException {
    Path chats =
        Files.write(
            dir.resolve("chats.jsonl"),
            IntStream.range(0, 20)
                .mapToObj(i -> "{\"prompt\": \"" + i + "\", \"completion\": \"a\"}")
                .toList());
    InProcessCli.Result result =
        InProcessCli.call(
            Stream.of(("simulate --out OUT " + RUNS.get(run) + " " + size).split(" "))
                .map(word ->
                    switch (word) {
                      case "OUT" -> dir.resolve("run").toString();
                      case "CHATS" -> chats.toString();
                      default -> word.replace("DATA", InProcessCli.ROOT + "/docs/data");
                    })
                .toArray(String[]::new));

    assertThat(result.status()).as(result.err()).isEqualTo(2);
    assertThat(result.err()).contains(remedy).doesNotContain("Exception");
  }
}
