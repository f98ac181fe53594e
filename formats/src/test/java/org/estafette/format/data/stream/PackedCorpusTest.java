package org.estafette.format.data.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.estafette.format.data.file.NumberedCorpus.blocks;
import static org.estafette.format.data.file.NumberedCorpus.documents;
import static org.estafette.format.data.file.NumberedCorpus.faults;
import static org.estafette.format.data.file.NumberedCorpus.numbers;
import static org.estafette.format.data.file.NumberedCorpus.packed;
import static org.estafette.format.data.file.NumberedCorpus.pass;
import static org.estafette.format.data.file.NumberedCorpus.range;
import static org.estafette.format.data.file.NumberedCorpus.text;
import static org.estafette.format.data.file.NumberedCorpus.tokens;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.NumberedCorpus;
import org.estafette.format.data.file.RangeFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Corpora whose files can only be read from the front, and the sizes of their blocks. */
final class PackedCorpusTest {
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

  @ParameterizedTest
  @ValueSource(strings = {".jsonl.gz", ".jsonl.zst", ".txt.gz", ".csv.gz", ".json.zst", ".csv"})
  void blocksShouldHaveEachDocumentOnceAndMixTheFiles(String extension) throws IOException {
    data.writeAll(extension, 2, 2_500);
    StreamedText text = data.open(data.set, "validation", 0.01);
    assertThat(blocks(text)).isGreaterThan(2);
    assertThat(numbers(text)).isEqualTo(range(0, 5_000));
    assertThat(numbers(text, 1)).anyMatch(n -> n < 2_500).anyMatch(n -> n >= 2_500);
    assertThat(pass(text)).doesNotHaveDuplicates();
    assertThat(faults(text).json()).doesNotContain("count", "set");
  }

  @Test
  void aRunShouldStartOnTheBeginningsOfFewFilesAndFetchEachOnce() throws IOException {
    data.writeAll(".jsonl.zst", 8, 4_000);
    long file = Files.size(data.write("validation-0.jsonl.zst", 100_000, 8_000)) / 2;
    StreamedText text = data.open(data.publish());
    // One piece of each of four files and what is fetched ahead, and 1 MiB for the validation.
    assertThat(data.hub.sent.get()).isLessThan(5 << 20);
    assertThat(data.progress.get()).isGreaterThan(100);
    assertThat(pass(text)).doesNotHaveDuplicates();
    assertThat(data.hub.sent.get()).isBetween(8 * file, 8 * file + (3 << 20));
  }

  @Test
  void aNodeShouldFindTheSameBlocksInTheMiddleOfAFileInAnyOrder() throws IOException {
    // Files that were joined after their compression have several members.
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    for (int part = 0; part < 7; part++) {
      joined.write(packed(".gz", text(".jsonl", documents(1_000 * part, 1_000))));
    }
    Files.write(data.set.resolve("train.jsonl.gz"), joined.toByteArray());
    StreamedText own = data.open(data.set);
    assertThat(numbers(own)).isEqualTo(range(0, 7_000));
    StreamedText node = data.join(data.set, own);
    for (int block : new int[] {2, 1, 3}) {
      assertThat(tokens(node, block)).isEqualTo(tokens(own, block));
      assertThat(node.corpus().continues(0, block)).isEqualTo(block > 1);
    }
  }

  @Test
  void anOutageShouldCostNeitherTextNorTheBeginningOfAFile() throws IOException {
    AtomicLong fetched = new AtomicLong();
    AtomicLong requests = new AtomicLong(1);
    List<RangeFile> files = new ArrayList<>();
    for (int file = 0; file < 2; file++) {
      byte[] bytes = packed(".gz", text(".jsonl", documents(3_000 * file, 3_000)));
      RangeFile.Ranges flaky =
          (from, length) -> {
            if (requests.incrementAndGet() % 3 == 0) {
              throw new IOException("503");
            }
            fetched.addAndGet(length);
            return Arrays.copyOfRange(bytes, (int) from, (int) from + length);
          };
      files.add(new RangeFile(file + ".jsonl.gz", bytes.length, 0, DataFile.JSON_RECORDS, flaky));
    }
    Pieces pieces = new TextPieces(files, data.request("any", "any"), new ByteTokenizer());
    SourceBlocks blocks = new SourceBlocks(pieces, null, 0, 256, true);
    StringBuilder all = new StringBuilder();
    for (int block = 0; block < blocks.plan().blocks(); ) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      try {
        assertThat(blocks.write(block, out, ReadProgress.NONE).damage()).isEmpty();
        all.append(out.toString(ISO_8859_1));
        block++;
      } catch (RangeFile.Outage e) {
        assertThat(e).hasMessageContaining("503");
      }
    }
    assertThat(all.chars().filter(c -> c == '<').count()).isEqualTo(6_000);
    assertThat(fetched.get()).isLessThan(files.getFirst().size() * 22 / 10);
  }

  @ParameterizedTest
  @CsvSource({"24, 12", "24, 1", "24, 23"})
  void sizesShouldBeEstimatedForEachKindOfFile(int files, int compressed) throws IOException {
    for (int file = 0; file < files; file++) {
      String name = "train-" + file + (file < compressed ? ".jsonl.gz" : ".jsonl");
      String lines = new String(text(name, documents(100 * file, 100)), UTF_8);
      String padded = lines.replace("}", ", \"pad\": \"" + ".".repeat(2_000) + "\"}");
      Files.write(data.set.resolve(name), packed(name, padded.getBytes(UTF_8)));
    }
    StreamedText text = data.open(data.set);
    long[] estimates = text.corpus().sources().getFirst().tokens();
    for (int block = 1; block < estimates.length; block++) {
      assertThat((double) estimates[block] / text.corpus().tokens(0, block)).isBetween(0.9, 1.1);
    }
  }

  @Test
  void blocksThatFallShortShouldSayHowMuchIsRepeated() throws IOException {
    for (int file = 0; file < 24; file++) {
      String lines = new String(text(".jsonl", documents(100 * file, 100)), UTF_8);
      String pad = ", \"pad\": \"" + ".".repeat(file % 2 * 3_000) + "\"}";
      Files.writeString(data.set.resolve("train-" + file + ".jsonl"), lines.replace("}", pad));
    }
    StreamedText own = data.open(data.set);
    List<String> windows = pass(data.join(data.set, own));
    long repeats = windows.size() - windows.stream().distinct().count();
    assertThat(repeats).isPositive();
    String tokens = String.format(Locale.ROOT, "%,d", repeats * NumberedCorpus.CONTEXT);
    await().until(() -> faults(own).repeated().contains("about " + tokens + " tokens of set"));
  }

  /** The figures are those that 0.7.0 gives. */
  @Test
  void storedRunsShouldKeepTheirBlocksAndSizes() throws IOException {
    data.writeAll(".jsonl", 4, 300);
    data.write("train-4.txt", 2_000, 300);
    data.write("train-5.csv", 3_000, 900);
    Path broken = data.set.resolve("train-1.jsonl");
    Files.writeString(broken, Files.readString(broken).replace("<450>", "\"<450>"));
    StreamedText text = data.open(data.set, "reading", "plain-pieces");
    String found =
        Arrays.toString(text.corpus().sources().getFirst().tokens())
            + IntStream.range(0, blocks(text)).map(b -> Arrays.hashCode(tokens(text, b))).sum()
            + " "
            + text.contentDigest();
    assertThat(found)
        .isEqualTo(
            "[1030982, 300261, 299670, 300222, 238895]1996323423"
                + " 153e083ff4b8b75afb459da990351c7e89c15c9ec0f182ebd474a615e32c2bdc");
    assertThat(faults(text).leftOut()).contains("train-1.jsonl: up to ");
  }
}
