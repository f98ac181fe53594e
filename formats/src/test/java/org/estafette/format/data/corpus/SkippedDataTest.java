package org.estafette.format.data.corpus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.format.data.DataFolder.RESOURCES;
import static org.estafette.format.data.DataFolder.tokens;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.estafette.format.data.DataFolder;
import org.estafette.format.data.TokenForms;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run does not train on the small files beside data that it cannot read. */
class SkippedDataTest {
  private static final String LLAMA = RESOURCES.resolve("tokenizers/stories260K").toString();
  private static final String TEXT = "A line of text.\n".repeat(200);

  private final DataFolder data;

  SkippedDataTest(@TempDir Path scratch) {
    data = new DataFolder(scratch);
  }

  private static byte[] binary(int size) {
    byte[] bytes = new byte[size];
    new Random(1).nextBytes(bytes);
    return bytes;
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.pt", "a.npz", "a.h5", "shard.0.mds", "a.tar", "a.xz", "a.pdf", "a/b"})
  void aFolderOfMostlyUnreadDataShouldBeRefused(String name) throws IOException {
    data.write(name, binary(10_000));
    data.write("notes.txt", TEXT);
    assertThatThrownBy(() -> data.open(data.path))
        .hasMessageContaining("would be skipped: " + name + ", with 10,000 bytes beside 3,200");
  }

  @Test
  void aZipOfTokensShouldBeRefused() throws IOException {
    Path file = data.write("a.zip", "");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      zip.putNextEntry(new ZipEntry("a.ds"));
      zip.write(binary(10_000));
      zip.putNextEntry(new ZipEntry("notes.txt"));
      zip.write(TEXT.getBytes(StandardCharsets.UTF_8));
    }
    assertThatThrownBy(() -> data.open(file, "tokenizer", LLAMA))
        .hasMessageContaining("a.ds is no text: if it holds tokens, unpack it");
  }

  @ParameterizedTest
  @ValueSource(strings = {"shard_0.bin", "train_0.bin", "val.bin"})
  void aSmallTokenFileShouldNotStandForTheRest(String name) throws IOException {
    data.write(name, TokenForms.raw(2, new Random(1).ints(500, 260, 512).toArray()));
    data.write(name.startsWith("shard") ? "shard_1.pt" : "train_1.pt", binary(10_000));
    assertThatThrownBy(() -> data.open(data.path, "tokenizer", LLAMA))
        .hasMessageContaining("_1.pt, with 10,000 bytes");
  }

  @Test
  void theFolderOfARunShouldBeNoData() throws IOException {
    data.write("notes.txt", TEXT);
    data.write("first/config.conf", TEXT);
    data.write("first/checkpoints/version-1/state.safetensors", binary(10_000));
    assertThat(tokens(data.open(data.path))).isEqualTo(TEXT.length() + 1);
    assertThat(data.notices).contains("skipped first, the folder of a run");
  }

  @Test
  void tokenFilesThatAreLeftOutShouldBeNamedAndPaddingRefused() throws IOException {
    int[] tokens = new Random(1).ints(4000, 260, 512).toArray();
    data.write("web/a.ds", TokenForms.raw(2, tokens));
    data.write("code/a.bin", TokenForms.raw(2, Arrays.copyOf(tokens, 1000)));
    data.open(data.path, "tokenizer", LLAMA);
    assertThat(data.notices).anyMatch(line -> line.contains("left out, such as those of code/a"));
    int[] repeated = Arrays.copyOf(tokens, 8000);
    Arrays.fill(repeated, 4000, 8000, 400);
    data.write("web/a.ds", TokenForms.raw(2, repeated));
    data.open(data.path, "tokenizer", LLAMA);
    data.write("web/a.ds", TokenForms.raw(2, Arrays.copyOf(tokens, 8000)));
    assertThatThrownBy(() -> data.open(data.path, "tokenizer", LLAMA))
        .hasMessageContainingAll("a.ds", "are padded");
  }

  @Test
  void picturesAndCompiledProgramsShouldNotCount() throws IOException {
    data.write("Main.java", TEXT);
    data.write("photo.jpg", binary(10_000));
    data.write("target/main.jar", binary(10_000));
    byte[] program = binary(10_000);
    System.arraycopy(new byte[] {0x7F, 'E', 'L', 'F'}, 0, program, 0, 4);
    data.write("build/main", program);
    assertThat(tokens(data.open(data.path))).isEqualTo(TEXT.length() + 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"stray.bin", "val.bin", "pretrained.bin", "old/train.bin", "a.npy"})
  void textWithAStrayTokenFileShouldBeReadAsText(String name) throws IOException {
    Path text = data.write("story.txt", TEXT);
    data.write(name, TokenForms.raw(2, new Random(1).ints(500, 0, 512).toArray()));
    long expected = tokens(data.open(text, "tokenizer", LLAMA));
    assertThat(tokens(data.open(data.path, "tokenizer", LLAMA))).isEqualTo(expected);
    assertThat(data.notices).anyMatch(line -> line.contains("and not " + name));
  }
}
