package org.estafette.format.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.format.data.DataFolder.RESOURCES;
import static org.estafette.format.data.DataFolder.targets;
import static org.estafette.format.data.DataFolder.tokens;
import static org.estafette.format.data.DataFolder.validationTokens;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Dataset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which files are trained on, and which are for validation. */
class SplitsTest {
  private static final String LLAMA = RESOURCES.resolve("tokenizers/stories260K").toString();

  private final DataFolder data;

  SplitsTest(@TempDir Path scratch) {
    data = new DataFolder(scratch);
  }

  @ParameterizedTest
  @CsvSource({
    "train.jsonl, validation.jsonl, test.jsonl, medieval.jsonl",
    "my_training2.json, my-dev.json, eval.json, stats.json",
    "train/test.jsonl, val/train.jsonl, a/testing-1/b.jsonl, train.jsonl",
    "data/train-00000-of-00001.jsonl, data/valid-00000-of-00001.jsonl,"
        + " data/test_sft-00000-of-00001.jsonl, data/train_small-00000-of-00001.jsonl",
    "wiki.train.raw, wiki.valid.raw, wiki.test.raw, notes.txt",
    "train/a.py, val/a.py, test/a.py, prepare.py",
  })
  void namesShouldSayWhichFileIsWhat(String training, String validation, String test, String other)
      throws IOException {
    write(training, 900);
    write(validation, 70);
    write(test, 50);
    write(other, 30);
    data.write("README.md", "# A data set");
    for (int cached = 0; cached < 2; cached++) {
      Dataset dataset = data.open(data.path);
      assertThat(dataset.shardTokens(0)).isEqualTo(900);
      assertThat(validationTokens(dataset)).isEqualTo(70);
      assertThat(data.notices)
          .containsExactly(
              "files     training on " + training,
              "files     validating on " + validation,
              "files     leaving out the test data " + test,
              "files     leaving out README.md, " + other);
    }
    assertThat(tokens(data.measure(data.path))).isEqualTo(70);
  }

  @Test
  void testDataShouldBeNeitherTrainedNorValidatedOn() throws IOException {
    write("stories.jsonl", 900);
    write("test.jsonl", 50);
    data.write("metadata.json", "{\"version\": 1}");
    assertThat(tokens(data.open(data.path))).isEqualTo(900);
    assertThat(tokens(data.measure(data.path))).isEqualTo(50);
    assertThat(tokens(data.open(data.path.resolve("test.jsonl")))).isEqualTo(50);
  }

  @Test
  void aDataSetWithoutTrainingFilesShouldOnlyBeMeasured() throws IOException {
    write("validation.jsonl", 70);
    write("test.jsonl", 50);
    assertThat(tokens(data.measure(data.path))).isEqualTo(70);
    assertThatThrownBy(() -> data.open(data.path))
        .hasMessageContaining("only validation and test files");
  }

  @Test
  void titlesOfBooksShouldNotBeTakenForSplits() throws IOException {
    write("training dogs.txt", 100);
    write("the test of time.txt", 100);
    write("moby dick.txt", 900);
    assertThat(tokens(data.open(data.path))).isEqualTo(1100);
    assertThat(data.notices).isEmpty();
  }

  @Test
  void aValidationPathShouldReplaceTheShareAndNeverBeTrainedOn() throws IOException {
    Path book = write("book.txt", 900);
    String own = write("held-out.txt", 70).toString();
    for (Path training : new Path[] {book, data.path}) {
      Dataset dataset = data.open(training, "validation", own);
      assertThat(dataset.shardTokens(0)).isEqualTo(900);
      assertThat(validationTokens(dataset)).isEqualTo(70);
      assertThat(data.notices).containsExactly("files     validating on " + own);
    }
    write("held-out.txt", 80);
    assertThat(validationTokens(data.open(book, "validation", own))).isEqualTo(80);
    assertThat(tokens(data.measure(book, "validation", own))).isEqualTo(900);
    assertThatThrownBy(() -> data.open(book, "validation", "10%"))
        .hasMessageContaining("data.validation = 10% (expected a share such as 0.1, or a file");
    assertThatThrownBy(() -> data.open(book, "validation", book.toString()))
        .hasMessageContaining("expected other data than data.path");
    assertThatThrownBy(() -> data.open(book, "validation", "1.5"))
        .hasMessageContaining("or a path");
  }

  @Test
  void aSmallTextShouldBeSharedEquallyAmongWorkers() throws IOException {
    Path notes = data.write("notes.txt", "One day Lily found a ball in the park.\n".repeat(200));
    for (String tokenizer : new String[] {"", LLAMA}) {
      long all = data.open(notes, "tokenizer", tokenizer).shardTokens(0);
      for (int workers : new int[] {2, 4}) {
        Dataset dataset = data.open(notes, false, workers, 512, "tokenizer", tokenizer);
        assertThat(IntStream.range(0, workers).mapToLong(dataset::shardTokens))
            .allMatch(size -> size >= 0.75 * all / workers);
        assertThat(IntStream.range(0, workers).mapToLong(dataset::shardTokens).sum())
            .isEqualTo(all);
        dataset.fill(dataset.newBatch(64), workers - 1, 0);
      }
      assertThatThrownBy(() -> data.open(notes, false, 16, 512, "tokenizer", tokenizer))
          .hasMessageContaining("expected at least 8208")
          .hasMessageContaining("fewer workers or a shorter model.context");
    }
  }

  @Test
  void tokenFilesShouldBeNamedByWholeWords() throws IOException {
    data.write("medieval_train.bin", tokenFile(2, 900));
    data.write("medieval_val.bin", tokenFile(2, 70));
    data.write("medieval_test.bin", tokenFile(2, 50));
    data.write("training_args.bin", Arrays.copyOf(new byte[] {'P', 'K', 3, 4}, 100));
    Dataset dataset = data.open(data.path, "tokenizer", LLAMA);
    assertThat(dataset.shardTokens(0)).isEqualTo(900);
    assertThat(validationTokens(dataset)).isEqualTo(70);
    assertThat(data.notices).contains("files     leaving out training_args.bin");
    String test = data.path.resolve("medieval_test.bin").toString();
    assertThat(validationTokens(data.open(data.path, "tokenizer", LLAMA, "validation", test)))
        .isEqualTo(50);
    assertThatThrownBy(() -> data.open(data.path.resolve("training_args.bin"), "tokenizer", LLAMA))
        .hasMessageContaining("written by torch.save");
  }

  @Test
  void theWidthOfTokensShouldBeRecognised() throws IOException {
    Path narrow = data.write("a.bin", tokenFile(2, 900));
    Path wide = data.write("b.bin", tokenFile(4, 900));
    assertThat(targets(data.measure(wide, "tokenizer", LLAMA)))
        .hasSize(899)
        .isEqualTo(targets(data.measure(narrow, "tokenizer", LLAMA)));
    Path widest = data.write("c.bin", tokenFile(8, 900));
    assertThat(tokens(data.open(widest, "tokenizer", LLAMA))).isEqualTo(900);
  }

  /** One document with that many byte tokens, its end included. */
  private Path write(String name, int tokens) throws IOException {
    String text = "a".repeat(tokens - 1);
    return data.write(name, name.contains(".json") ? "{\"text\": \"" + text + "\"}" : text);
  }

  private static byte[] tokenFile(int width, int count) {
    ByteBuffer file = ByteBuffer.allocate(width * count).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < count; i++) {
      file.putShort(i * width, (short) (i * 7 % 500));
    }
    return file.array();
  }
}
