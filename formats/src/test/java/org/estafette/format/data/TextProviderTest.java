package org.estafette.format.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.token.TokenFolder;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextProviderTest {
  private static final int T = 8;
  private static final Path RESOURCES =
      Path.of(System.getProperty("estafette.root"), "formats/src/test/resources");
  static final String LLAMA = RESOURCES.resolve("tokenizers/stories260K").toString();
  private static final String GPT2 = RESOURCES.resolve("tokenizers/gpt2").toString();

  @TempDir Path folder;

  private final List<String> notices = new ArrayList<>();
  private int progress;

  @Test
  void shouldReadTheSameRecordsFromEveryFormat() throws IOException {
    List<String> texts =
        IntStream.range(0, 60)
            .mapToObj(i ->
                "Document %d says: it's the %dth of 60, and %sshort."
                    .formatted(i, i, "very ".repeat(i % 5)))
            .toList();
    StringBuilder lines = new StringBuilder();
    for (String text : texts) {
      lines.append("{\"id\": [1, {\"text\": 2}], \"text\": \"").append(text).append("\"}\n");
    }
    Path jsonl = write("a.jsonl", lines.toString().getBytes(UTF_8));
    Path array =
        write(
            "a.json", ("[" + lines.toString().strip().replace("\n", ",\n") + "]").getBytes(UTF_8));
    Path gzip = folder.resolve("b.jsonl.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(gzip))) {
      out.write(lines.toString().getBytes(UTF_8));
    }
    Path windows = write("c.jsonl", lines.toString().replace("\n", "\r\n").getBytes("UTF-16"));
    Dataset first = open(jsonl, "tokenizer", LLAMA);
    assertThat(all(first)).contains("Document").doesNotContain("id");
    for (Path other :
        List.of(
            array,
            gzip,
            windows,
            RESOURCES.resolve("data/lz4.parquet"),
            RESOURCES.resolve("data/snappy.parquet"),
            RESOURCES.resolve("data/zstd.parquet"))) {
      Dataset dataset = open(other, "tokenizer", LLAMA);
      assertThat(dataset).as(other.toString()).hasToString(first.toString());
      assertThat(all(dataset)).as(other.toString()).isEqualTo(all(first));
    }
  }

  /** Without a data path, training should start at once. */
  @Test
  void shouldReadPartOfTheJdkSourcesByDefault() {
    Dataset dataset = open(Path.of(""));
    assertThat(dataset.shardTokens(0)).isBetween(25L << 20, 32L << 20);
    assertThat(notices).isEmpty();
  }

  @Test
  void shouldListTheAvailableFields() throws IOException {
    Path jsonl = write("a.jsonl", "\n{\"content\": \"a\", \"id\": 1}".getBytes(UTF_8));
    assertThatThrownBy(() -> open(jsonl))
        .hasMessageContaining("a.jsonl: line 2: there is no text in \"text\"")
        .hasMessageContaining("[content, id] in data.field");
    assertThatThrownBy(() -> open(RESOURCES.resolve("data/zstd.parquet"), "field", "id"))
        .hasMessageContaining("no text column \"id\" (expected one of [text]");
    Path damaged = write("b.jsonl", "{\"text\": \"a\"}\n{\"text\" \"b\"}".getBytes(UTF_8));
    assertThatThrownBy(() -> open(damaged)).hasMessageContaining("line 2 is not valid JSON");
  }

  @Test
  void shouldSkipRecordsWithoutText() throws IOException {
    StringBuilder lines = new StringBuilder("{\"id\": 1}\n{\"text\": null}\n");
    for (int i = 0; i < 100; i++) {
      lines.append("{\"text\": \"This is line ").append(i).append(".\"}\n");
    }
    Path file = write("a.jsonl", lines.toString().getBytes(UTF_8));
    assertThat(all(open(file))).contains("line");
    assertThat(notices).containsExactly("skipped 2 records without \"text\"");
  }

  /** As release 0.1.0 did: a folder of sources may have files of test data. */
  @Test
  void shouldReadAFolderWithOtherRecordsAmongItsTexts() throws IOException {
    write("a.txt", "A line of text.\n".repeat(100).getBytes(UTF_8));
    write("fixture.jsonl", "{\"id\": 1}\n{\"id\": 2}\n".getBytes(UTF_8));
    write("broken.jsonl", "{\"id\"".getBytes(UTF_8));
    write("table.parquet", new byte[100]);
    TokenDataset dataset = (TokenDataset) open(folder);
    assertThat(dataset.shardTokens(0) + dataset.validationTokens())
        .isEqualTo(1600 + 20 + 5 + 3); // The end of each document, too.
    assertThat(notices)
        .containsExactly(
            "skipped 1 files that are not text",
            "read 2 files of records as plain text, because they have no \"text\" (data.field)");
    write("much.jsonl", "{\"text\": \"a\"}\n".repeat(1000).getBytes(UTF_8));
    assertThatThrownBy(() -> open(folder))
        .as("where most is records, one without texts is a mistake")
        .hasMessageContaining("broken.jsonl: line 1 is not valid JSON");
  }

  /** The text is tokenized in pieces, some of them at the same time. */
  @Test
  void shouldTokenizeALongTextAsIfItWereDoneAtOnce() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 0; text.length() < 2_500_000; i++) {
      text.append("It's line ").append(i * 7919L % 1000).append(", of “many”.\n");
      text.append(i % 3 == 0 ? "\n" : "");
    }
    Path file = write("long.txt", text.toString().getBytes(UTF_8));
    for (String name : List.of(GPT2, LLAMA)) {
      Tokenizer tokenizer = TokenizerFolder.open(Path.of(name));
      int[] expected =
          IntStream.concat(
                  IntStream.concat(
                      IntStream.of(tokenizer.beginning()),
                      IntStream.of(tokenizer.encode(text.toString()))),
                  tokenizer.end().stream())
              .toArray();
      String heldOut = write("other.txt", "Another text.".getBytes(UTF_8)).toString();
      TokenDataset whole = (TokenDataset) open(file, "tokenizer", name, "validation", heldOut);
      assertThat(whole.shardTokens(0)).isEqualTo(expected.length);
      assertThat(Arrays.copyOf(stored(whole), expected.length)).isEqualTo(expected);
    }
  }

  private int[] stored(TokenDataset dataset) throws IOException {
    int[] tokens = {};
    try (var folders = Files.list(folder.resolve("runs/tokens"))) {
      for (Path one : folders.filter(f -> !f.endsWith(".notes")).sorted().toList()) {
        var corpus = TokenFolder.read(one, Arena.ofAuto());
        int training = (int) corpus.training().length();
        int all = training + (int) corpus.validation().length();
        if (dataset.shardTokens(0) == training) {
          tokens = new int[all];
          corpus.training().copy(0, training, tokens, 0);
          corpus.validation().copy(0, all - training, tokens, training);
        }
      }
    }
    return tokens;
  }

  @Test
  void shouldKeepTheSameTextForValidationWhateverTheTokenizer() throws IOException {
    byte[] text = "A story has some lines.\nNobody knows how many.\n".repeat(400).getBytes(UTF_8);
    Path file = write("a.txt", text);
    TokenDataset bytes = (TokenDataset) open(file);
    TokenDataset tokens = (TokenDataset) open(file, "tokenizer", LLAMA);
    assertThat(tokens.bytesPerToken() * (tokens.validationBatches(1) * T))
        .isBetween(bytes.validationTokens() * 0.98, bytes.validationTokens() * 1.0);
  }

  @Test
  void shouldEndADocumentAtASeparatorThatStandsAlone() throws IOException {
    String story = "One day, a <|endoftext|> cat sat.\n";
    Path file = write("a.txt", (story + "<|endoftext|>\n\n").repeat(300).getBytes(UTF_8));
    Tokenizer tokenizer = TokenizerFolder.open(Path.of(LLAMA));
    int[] one = tokenizer.encode(story.strip());
    int[] tokens = stored((TokenDataset) open(file, "tokenizer", LLAMA));
    // Where training ends, a line break or two may stay.
    assertThat(tokens.length).isBetween(300 * (one.length + 2), 300 * (one.length + 2) + 3);
    assertThat(tokens).startsWith(IntStream.concat(IntStream.of(1), IntStream.of(one)).toArray());
    assertThat(IntStream.of(tokens).filter(t -> t == 2).count()).isEqualTo(300);
    assertThat(IntStream.of(tokens).filter(t -> t == 1).count()).isEqualTo(300);
  }

  @Test
  void shouldTokenizeOnceUntilTheDataChange() throws IOException {
    Path file = write("a.txt", "A line of text.\n".repeat(100).getBytes(UTF_8));
    Dataset first = open(file, "tokenizer", LLAMA);
    assertThat(progress).isPositive();
    progress = 0;
    assertThat(all(open(file, "tokenizer", LLAMA))).isEqualTo(all(first));
    assertThat(progress).isZero();
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000_000));
    open(file, "tokenizer", LLAMA);
    assertThat(progress).isPositive();
    progress = 0;
    open(file, "tokenizer", GPT2);
    assertThat(progress).isPositive();
  }

  @Test
  void shouldReadTokenFilesOfNanoGptAndLlmC() throws IOException {
    int[] tokens = IntStream.range(0, 3000).map(i -> 40 + i % 50).toArray();
    Files.createDirectories(folder.resolve("nano"));
    write("nano/train.bin", tokenFile(2, tokens));
    write("nano/val.bin", tokenFile(2, tokens));
    Dataset nano = open(folder.resolve("nano"), "tokenizer", GPT2);
    assertThat(nano.shardTokens(0)).isEqualTo(3000);
    assertThat(nano.validationBatches(1)).isEqualTo(2999 / T);
    assertThat(nano.bytesPerToken()).isEqualTo(1);
    for (int width : new int[] {2, 4}) {
      int magic = width == 2 ? 20240520 : 20240801;
      int[] header = new int[256];
      header[0] = magic;
      header[1] = 1;
      header[2] = tokens.length;
      byte[] content =
          ByteBuffer.allocate(1024 + width * tokens.length)
              .put(tokenFile(4, header))
              .put(tokenFile(width, tokens))
              .array();
      Path file = write("llmc" + width + ".bin", content);
      Dataset dataset = open(file, "tokenizer", GPT2);
      assertThat(dataset.shardTokens(0)).isEqualTo(2700);
      Path cut = write("cut.bin", java.util.Arrays.copyOf(content, content.length - 10));
      assertThatThrownBy(() -> open(cut, "tokenizer", GPT2))
          .hasMessageContaining("expected 3000 tokens of " + width + " bytes");
    }
  }

  @Test
  void shouldAskForTheTokenizerOfTokenFiles() throws IOException {
    Path file = write("train.bin", tokenFile(2, IntStream.range(0, 1000).toArray()));
    assertThatThrownBy(() -> open(file))
        .hasMessageContaining("the token 256 at index 256 (expected 0 to 255")
        .hasMessageContaining("with --tokenizer");
    write("story.txt", "A line of text.\n".repeat(100).getBytes(UTF_8));
    assertThatThrownBy(() -> open(folder)).hasMessageContaining("tokens, in train.bin");
  }

  private static byte[] tokenFile(int width, int... tokens) {
    ByteBuffer file = ByteBuffer.allocate(width * tokens.length).order(ByteOrder.LITTLE_ENDIAN);
    for (int token : tokens) {
      if (width == 2) {
        file.putShort((short) token);
      } else {
        file.putInt(token);
      }
    }
    return file.array();
  }

  private Path write(String name, byte[] content) throws IOException {
    return Files.write(folder.resolve(name), content);
  }

  private Dataset open(Path path, String... options) {
    Map<String, String> given = new TreeMap<>();
    for (int i = 0; i < options.length; i += 2) {
      given.put(options[i], options[i + 1]);
    }
    TextProvider provider = new TextProvider();
    return provider.open(
        new DatasetRequest(
            Map.of("path", path.toString()),
            1,
            T,
            1,
            new Partition.Iid(),
            OptionValues.of(provider.methodInfo().options(), given),
            (bytes, expected, documents) -> progress++,
            notices::add,
            false,
            folder.resolve("runs").toString(),
            Batching.DEFAULT));
  }

  /** The whole validation text. */
  private static String all(Dataset dataset) {
    StringBuilder text = new StringBuilder();
    Batch.Tokens batch = (Batch.Tokens) dataset.newBatch(1);
    for (long step = 0; step < dataset.validationBatches(1); step++) {
      dataset.fillValidation(batch, step);
      text.append(dataset.tokenizer().decode(batch.inputs())).append('|');
    }
    return text.toString();
  }

  @Test
  void otherFamiliesShouldChooseTheTokenizerClassUnlessTheRunKeepsTheNamedOne(@TempDir Path model)
      throws IOException {
    Path text = Files.writeString(folder.resolve("a.txt"), "xyxyxyxyxyxy\n".repeat(200));
    Files.writeString(
        model.resolve("tokenizer.json"),
        """
        {"added_tokens": [], "pre_tokenizer": {"type": "ByteLevel"},
         "model": {"type": "BPE", "vocab": {"x": 0, "y": 1}, "merges": []}}\
        """);
    Files.writeString(
        model.resolve("tokenizer_config.json"), "{\"tokenizer_class\": \"Qwen2Tokenizer\"}");
    Files.writeString(model.resolve("config.json"), "{\"model_type\": \"qwen3_5\"}");
    for (String reading : List.of("named-tokenizer", "")) {
      Tokenizer tokenizer =
          open(text, "tokenizer", model.toString(), "reading", reading).tokenizer();
      assertThat(new String(tokenizer.files().get("tokenizer_config.json"), StandardCharsets.UTF_8))
          .contains(!reading.isEmpty() ? "Qwen2Tokenizer" : "Qwen3_5Tokenizer");
    }
  }
}
