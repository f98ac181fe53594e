package org.estafette.format.data.corpus;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.format.data.TextProvider;
import org.estafette.format.data.token.TokenFolder;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tokens that a document is trained with. */
class DocumentTokensTest {
  private static final Path LLAMA =
      Path.of(
          System.getProperty("estafette.root"), "formats/src/test/resources/models/stories260K");
  private static final int BOS = 1;
  private static final int EOS = 2;
  private static final int ONCE = 403;
  private static final int UPON = 407;

  /** A Bengali and a Hindi letter that NFC takes apart, and an accent that it joins. */
  private static final String NOT_NFC = "\u09df \u095b e\u0301";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"Once upon", "<s>Once upon", "Once upon</s>", "<s>Once upon</s>"})
  void eachDocumentShouldHaveOneBosAndOneEos(String text) throws IOException {
    assertThat(tokens(text, LLAMA)).isEqualTo(repeated(BOS, ONCE, UPON, EOS));
  }

  @Test
  void whiteSpaceShouldNotHideTheTokensThatATextHas() throws IOException {
    int[] tokens = tokens("\n<s>Once upon</s>\n", LLAMA);
    assertThat(IntStream.of(tokens).filter(t -> t == BOS || t == EOS).toArray())
        .isEqualTo(repeated(BOS, EOS));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Once upon", "<s>Once upon<s>"})
  void aTokenThatBeginsAndEndsShouldStandBetweenDocumentsOnce(String text) throws IOException {
    Path same = Files.createDirectory(folder.resolve("same"));
    Files.copy(LLAMA.resolve("tokenizer.json"), same.resolve("tokenizer.json"));
    Files.writeString(same.resolve("tokenizer_config.json"), "{\"eos_token\": \"<s>\"}");
    assertThat(tokens(text, same))
        .isEqualTo(
            IntStream.concat(IntStream.of(BOS), IntStream.of(repeated(ONCE, UPON, BOS))).toArray());
  }

  @Test
  void aRecordShouldReachTheTokenizerUnchanged() throws IOException {
    String text = "\ufeff" + NOT_NFC + "\r\nand\r";
    assertThat(TokenizerFolder.open(LLAMA).decode(tokens(text, LLAMA))).startsWith(text);
  }

  @Test
  void aRecordOfSeveralPiecesShouldBeUnchangedToo() throws IOException {
    String text = (NOT_NFC + "\r\n").repeat(StreamedDocument.PIECE / 10);
    StringBuilder read = new StringBuilder();
    StreamedDocument.of("", text)
        .pieces()
        .read(piece -> !read.append(new String(piece, StandardCharsets.UTF_8)).isEmpty());
    assertThat(text.contentEquals(read)).isTrue();
  }

  @Test
  void aTextFileShouldNotBeNormalized() throws IOException {
    Path file = Files.writeString(folder.resolve("a.txt"), (NOT_NFC + "\r\n").repeat(60));
    assertThat(TokenizerFolder.open(LLAMA).decode(tokens(file, LLAMA)))
        .isEqualTo((NOT_NFC + "\n").repeat(60));
  }

  private static int[] repeated(int... tokens) {
    return Collections.nCopies(60, tokens).stream().flatMapToInt(Arrays::stream).toArray();
  }

  /** The tokens of 60 records with this text. */
  private int[] tokens(String text, Path tokenizer) throws IOException {
    String line = new ObjectMapper().writeValueAsString(Map.of("text", text)) + "\n";
    return tokens(Files.writeString(folder.resolve("a.jsonl"), line.repeat(60)), tokenizer);
  }

  /** Opens the data for measuring, so that its tokens are not split, and reads their cache. */
  private int[] tokens(Path data, Path tokenizer) throws IOException {
    Path cache = Files.createTempDirectory(folder, "cache");
    TextProvider provider = new TextProvider();
    Map<String, String> options =
        Map.of("tokenizer", tokenizer.toString(), "cache", cache.toString());
    provider.open(
        new DatasetRequest(
            Map.of("path", data.toString()),
            1,
            8,
            1,
            new Partition.Iid(),
            OptionValues.of(provider.methodInfo().options(), options),
            (bytes, expected, documents) -> {},
            notice -> {},
            true,
            folder.resolve("runs").toString(),
            Batching.DEFAULT));
    try (Stream<Path> entries = Files.list(cache)) {
      Path entry = entries.filter(e -> !e.endsWith(".notes")).findFirst().orElseThrow();
      TokenArray stored = TokenFolder.read(entry, Arena.ofAuto()).validation();
      int[] tokens = new int[(int) stored.length()];
      stored.copy(0, tokens.length, tokens, 0);
      return tokens;
    }
  }
}
