package org.estafette.format.data.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.estafette.format.data.file.NumberedCorpus.blocks;
import static org.estafette.format.data.file.NumberedCorpus.corpus;
import static org.estafette.format.data.file.NumberedCorpus.documents;
import static org.estafette.format.data.file.NumberedCorpus.faults;
import static org.estafette.format.data.file.NumberedCorpus.numbers;
import static org.estafette.format.data.file.NumberedCorpus.pass;
import static org.estafette.format.data.file.NumberedCorpus.range;
import static org.estafette.format.data.file.NumberedCorpus.text;
import static org.estafette.format.data.file.NumberedCorpus.tokens;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.format.data.TokenForms;
import org.estafette.format.data.file.NumberedCorpus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What bad data costs a streamed run, and what the run says of it. */
final class DamagedCorpusTest {
  @TempDir Path dir;
  private NumberedCorpus data;

  @BeforeEach
  void start() throws IOException {
    data = new NumberedCorpus(dir);
  }

  @AfterEach
  void stop() {
    data.close();
  }

  /** Changes a file as if each of its bytes were a character. */
  private void replace(String file, String old, String with) throws IOException {
    Path path = data.set.resolve(file);
    Files.writeString(path, Files.readString(path, ISO_8859_1).replace(old, with), ISO_8859_1);
  }

  private void overwrite(String file, double at, int count) throws IOException {
    byte[] bytes = Files.readAllBytes(data.set.resolve(file));
    int from = (int) (at * bytes.length);
    Arrays.fill(bytes, from, Math.min(bytes.length, from + count), (byte) 0xFF);
    Files.write(data.set.resolve(file), bytes);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        ".jsonl | quote | it is not valid JSON",
        ".jsonl | latin | it is not UTF-8",
        ".jsonl | zero | it has a zero byte",
        ".txt | zero | it has a zero byte"
      })
  void aBrokenLineShouldCostOnlyItselfInAnyBlock(String extension, String fault, String reason)
      throws IOException {
    data.writeAll(extension, 4, 300);
    String bad = fault.equals("quote") ? "\"" : fault.equals("latin") ? "\u00FF" : "\0";
    List<Integer> lost = IntStream.range(0, 30).map(i -> 40 * i).boxed().toList();
    for (int number : lost) {
      replace("train-" + number / 300 + extension, "<" + number + ">", bad);
    }
    StreamedText text = data.open(data.set);
    assertThat(faults(text).leftOut()).as("of the first block").contains(reason);
    assertThat(numbers(text)).hasSize(1_200 - lost.size()).doesNotHaveDuplicates();
    assertThat(faults(text).leftOut())
        .contains("of 4 files: 30 broken lines", "train-0" + extension + ": 8 broken lines");
  }

  @Test
  void textInAnotherEncodingShouldBeRefused() throws IOException {
    data.writeAll(".txt", 1, 300);
    replace("train-0.txt", "0>", "0>\u00E9");
    assertThatThrownBy(() -> data.open(data.set))
        .hasMessageContainingAll("train-0.txt", "is not UTF-8", "data.encoding");
  }

  @ParameterizedTest
  @CsvSource({".txt", ".jsonl"})
  void textInANamedEncodingShouldBeConvertedAndNotLeftOut(String extension) throws IOException {
    data.writeAll(extension, 2, 300);
    replace("train-1" + extension, "ab", "\u00E9");
    StreamedText text = data.open(data.set, "encoding", "windows-1252");
    assertThat(numbers(text)).hasSize(600);
    assertThat(faults(text).leftOut()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({".jsonl.gz, 100", ".jsonl.gz, 2500", ".jsonl.zst, 2500"})
  void aCutOffFileShouldGiveAllBeforeTheCut(String extension, int documents) throws IOException {
    data.writeAll(extension, 2, documents);
    Path file = data.set.resolve("train-1" + extension);
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) * 3 / 4));
    StreamedText text = data.open(data.set);
    List<Integer> found = numbers(text);
    assertThat(found).isEqualTo(range(0, found.size())).hasSizeGreaterThan(documents * 17 / 10);
    String line = String.format(Locale.ROOT, "at line %,d", found.size() - documents + 1);
    assertThat(faults(text).leftOut()).contains("train-1" + extension, line, "is cut off");
  }

  @ParameterizedTest
  @CsvSource({
    ".jsonl.gz, 0, 2500",
    ".jsonl.gz, 0.5, 2500",
    ".jsonl.zst, 0, 2500",
    ".parquet, 0, 300",
    ".parquet, 0.99999, 300"
  })
  void aCorruptFileShouldCostNothingOfTheOthers(String extension, double at, int documents)
      throws IOException {
    data.write("train-0" + extension, 0, documents * 11 / 10);
    data.write("train-1" + extension, 10_000, documents);
    data.write("train-2" + extension, 20_000, documents);
    overwrite("train-0" + extension, at, 40_000);
    StreamedText text = data.open(data.set);
    assertThat(numbers(text).stream().filter(n -> n >= 10_000)).hasSize(2 * documents);
    assertThat(faults(text).leftOut()).startsWith("The run left out damaged data of train-0");
  }

  @Test
  void aBrokenRowShouldCostAtMostItsPiece() throws IOException {
    data.writeAll(".csv", 1, 2_000);
    replace("train-0.csv", "<700>", "\"x");
    StreamedText text = data.open(data.set);
    assertThat(numbers(text)).containsAll(range(0, 700)).containsAll(range(1_000, 2_000));
    assertThat(faults(text).leftOut()).contains("train-0.csv: up to 2", "in the piece from byte");
  }

  @Test
  void aFileThatNoWorkerWillReadShouldBeNamedToo() throws IOException {
    data.writeAll(".jsonl", 4, 300);
    for (int file = 0; file < 3; file++) {
      Files.write(data.set.resolve("train-" + file + ".parquet"), new byte[300_000]);
    }
    StreamedText text = data.open(data.set);
    pass(text);
    assertThat(faults(text).leftOut()).contains("3 files: up to 900,000 unreadable bytes");
  }

  @Test
  void aCorruptFirstFileShouldNotKeepACorpusFromBeingStreamed() throws IOException {
    data.writeAll(".jsonl", 4, 800);
    overwrite("train-0.jsonl", 0, 100_000);
    assertThat(StreamedCorpus.suits(data.request("any", data.set), 0)).isTrue();
    assertThat(StreamedCorpus.suits(data.request("any", data.set, "field", "body"), 0)).isFalse();
  }

  @Test
  void aFirstBlockThatIsLostShouldTakeInTheNext() throws IOException {
    data.writeAll(".jsonl.gz", 6, 500);
    int first = numbers(data.open(data.set, "validation", 0.01), 0).getFirst() / 500;
    overwrite("train-" + first + ".jsonl.gz", 0, 1 << 20);
    StreamedText text = data.open(data.set, "validation", 0.01);
    assertThat(text.corpus().sources().getFirst().heldOut()).isPositive();
    assertThat(numbers(text)).hasSize(2_500).doesNotHaveDuplicates();
    assertThat(pass(text)).doesNotHaveDuplicates();
  }

  private void writeTokens(String name, int everyForeign) throws IOException {
    int[] tokens =
        IntStream.range(1, 500_001).map(i -> i % everyForeign == 0 ? 600 : 20 + i % 199).toArray();
    Files.write(data.set.resolve(name), TokenForms.raw(2, tokens));
  }

  @Test
  void aForeignTokenShouldCostItselfAndACutOffFileOfTokensNoOther() throws IOException {
    writeTokens("train-0.bin", 300_001);
    writeTokens("train-1.bin", Integer.MAX_VALUE);
    Files.write(data.set.resolve("train-2.bin"), new byte[100_001]);
    StreamedText text = data.open(data.set);
    assertThat(IntStream.range(0, blocks(text)).map(b -> tokens(text, b).length).sum())
        .isEqualTo(999_999);
    assertThat(faults(text).leftOut())
        .contains("train-0.bin: 1 token beyond the vocabulary, first at byte 600,000")
        .contains("train-2.bin: up to 100,001 unreadable bytes");
  }

  @Test
  void tokensOfAnotherTokenizerShouldBeRefusedAtOnce() throws IOException {
    writeTokens("train.bin", 1_000);
    assertThatThrownBy(() -> data.open(data.set))
        .hasMessageContainingAll("train.bin at byte", "the token 600", "--tokenizer");
  }

  @Test
  void recordsOfAnotherKindShouldBeRefusedAtOnce() throws IOException {
    data.writeAll(".jsonl", 4, 300);
    assertThatThrownBy(() -> data.open(data.set, "field", "body"))
        .hasMessageContainingAll("there is no text in \"body\"", "data.field");
  }

  @Test
  void everyRunShouldLearnOfDamageWhereverItsBlockComesFrom() throws IOException {
    data.writeAll(".jsonl", 4, 300);
    int number = numbers(data.open(data.set), 2).get(9);
    String file = "train-" + number / 300 + ".jsonl";
    replace(file, "<" + number + ">", "\"".repeat(("<" + number + ">").length()));
    String expected = "The run left out damaged data of " + file + ": 1 broken line of ";

    StreamedText first = data.open(data.set);
    assertThat(faults(first).leftOut()).as("before its block").isEmpty();
    pass(first);
    CorpusFaults.State state = faults(first);
    assertThat(state.leftOut()).startsWith(expected);

    StreamedText resumed = data.open(data.set);
    corpus(resumed).faults().restore(state.json());
    pass(resumed);
    assertThat(faults(resumed).leftOut()).as("counted once").isEqualTo(state.leftOut());

    for (int run = 0; run < 2; run++) { // The second one has all from the cache.
      StreamedText cached = data.open(data.set);
      pass(cached);
      assertThat(faults(cached).leftOut()).isEqualTo(state.leftOut());
      assertThat(faults(data.open(data.set, "stream", "counted")).leftOut()).startsWith(expected);
    }
    for (Object copy : List.of("nowhere", data.set)) {
      StreamedText coordinator =
          data.open(data.set, "encoding", copy == data.set ? "UTF-8" : "auto");
      pass(data.join(copy, coordinator));
      await().until(() -> faults(coordinator).leftOut().startsWith(expected));
    }
  }

  @Test
  void theFindingShouldStaySmallHoweverManyFilesAreDamaged() throws IOException {
    data.writeAll(".jsonl", 300, 5);
    for (int file = 0; file < 300; file++) {
      replace("train-" + file + ".jsonl", "<" + 5 * file + ">", "\"");
    }
    StreamedText text = data.open(data.set);
    assertThat(numbers(text)).hasSize(1_200);
    CorpusFaults.State state = faults(text);
    assertThat(state.leftOut()).contains("300 files: 300 broken lines").hasSizeLessThan(1_200);
    assertThat(state.json()).hasSizeLessThan(3_000);
    assertThat(data.notices).filteredOn(line -> line.contains("damaged")).hasSize(11);
  }
}
