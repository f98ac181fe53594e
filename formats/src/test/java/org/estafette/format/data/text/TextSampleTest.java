package org.estafette.format.data.text;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.format.data.DataFolder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is held out of a text, and what a limit keeps of it. */
final class TextSampleTest {
  private static final String END = "\n<|endoftext|>\n";

  private DataFolder data;

  @BeforeEach
  void makeFolder(@TempDir Path scratch) {
    data = new DataFolder(scratch);
  }

  @Test
  void theLastSourceOfASortedFileShouldBeTrainedOnAndHeldOutLikeTheOthers() throws IOException {
    Path file = data.write("a.txt", joined(500, END, i -> i < 460 ? story(i) : sum(i)));
    List<String> trained = documents(training(file));
    List<String> heldOut = documents(validation(file));
    assertThat(trained.stream().filter(text -> text.contains("="))).hasSizeBetween(30, 39);
    assertThat(heldOut).hasSizeBetween(45, 55).doesNotContainAnyElementsOf(trained);
    assertThat(trained.size() + heldOut.size()).isEqualTo(500);
  }

  @Test
  void aFileWithoutSeparatorsShouldGiveValidationFromAllItsParts() throws IOException {
    Path file = data.write("a.txt", joined(4000, "\n", i -> "part " + i / 400 + ": " + story(i)));
    String trained = training(file);
    String heldOut = validation(file);
    for (int part = 0; part < 10; part++) {
      String mark = "part " + part;
      assertThat(heldOut.lines().filter(line -> line.startsWith(mark))).hasSizeBetween(15, 65);
      assertThat(trained.lines().filter(line -> line.startsWith(mark))).hasSizeBetween(335, 385);
    }
  }

  @Test
  void oneLargeFileAmongSmallOnesShouldNotDecideTheShare() throws IOException {
    for (int i = 0; i < 60; i++) {
      data.write("note-" + i + ".txt", story(i));
    }
    for (int edition = 0; edition < 20; edition++) {
      data.write("book.txt", "Edition " + edition + joined(800, "\n", i -> story(100 + i)));
      assertThat(share(open(data.path))).isCloseTo(0.1, withinPercentage(10));
    }
  }

  @Test
  void aSmallShareShouldBeMetWithTheDocumentsInsideFiles() throws IOException {
    for (int file = 0; file < 60; file++) {
      int first = 12 * file;
      data.write("part-" + file + ".txt", joined(12, END, i -> story(first + i)));
    }
    assertThat(documents(validation(data.path, "validation", "0.01"))).hasSizeBetween(6, 8);
  }

  @Test
  void aLimitShouldKeepDocumentsFromAllPartsAndNotTrainOnWhatASmallerOneHoldsOut()
      throws IOException {
    IntFunction<String> record = i -> "{\"text\": \"" + (i < 460 ? story(i) : sum(i)) + "\"}";
    Path file = data.write("a.jsonl", joined(500, "\n", record));
    open(file, "max-bytes", "10000");
    assertThat(data.notices).anyMatch(line -> line.endsWith("limited by data.max-bytes"));
    List<String> trained = documents(training(file, "max-bytes", "10000"));
    List<String> heldOut = documents(validation(file, "max-bytes", "10000"));
    assertThat(String.join("", trained).length() + String.join("", heldOut).length())
        .isBetween(9_500, 10_000);
    assertThat(trained).anyMatch(text -> text.contains("="));
    assertThat(documents(training(file))).doesNotContainAnyElementsOf(heldOut);
  }

  @Test
  void aLimitShouldNotOpenAllOfVeryManySmallFiles() throws IOException {
    for (int i = 0; i < 1000; i++) {
      data.write("source-" + i / 500 + "/" + i + ".txt", i < 500 ? story(i) : sum(i));
    }
    data.write("photo.png", new byte[100_000]);
    TokenDataset some = open(data.path, "max-bytes", "4000");
    assertThat(some.pieces()).hasSizeBetween(450, 550);
    assertThat(some.shardTokens(0) + some.validationTokens()).isBetween(3_800L, 4_200L);
    assertThat(training(data.path, "max-bytes", "4000")).contains("Tom").contains("=");
  }

  @Test
  void copiesOfADocumentShouldStayOnOneSideUnlessAllAreCopies() throws IOException {
    Path file = data.write("a.txt", joined(900, END, i -> story(i % 300)));
    Set<String> trained = new HashSet<>(documents(training(file)));
    assertThat(documents(validation(file))).isNotEmpty().doesNotContainAnyElementsOf(trained);
    data.write("a.txt", joined(100, END, _ -> story(1)));
    assertThat(share(open(file))).isCloseTo(0.1, withinPercentage(15));
  }

  @Test
  void aLongFileShouldBeReadInItsEncodingEvenIfThatShowsLate() throws IOException {
    String text = "Plain words.\n".repeat(250_000) + "Zurück über die große Brücke.\n".repeat(20);
    Path file = data.write("a.txt", text.getBytes("windows-1252"));
    String heldOut = data.write("b.txt", "Another text.").toString();
    assertThat(training(file, "validation", heldOut, "encoding", "windows-1252"))
        .hasSize(text.length())
        .endsWith("Brücke.\n");
  }

  @Test
  void cachedTokensShouldNotOutliveAChangeThatKeepsSizeAndTime() throws IOException {
    Path file = data.write("a.jsonl", "{\"text\": \"" + story(1) + "\"}");
    FileTime time = Files.getLastModifiedTime(file);
    String before = open(file).contentDigest();
    Files.setLastModifiedTime(data.write("a.jsonl", "{\"text\": \"" + story(2) + "\"}"), time);
    assertThat(open(file).contentDigest()).isNotEmpty().isNotEqualTo(before);
  }

  @Test
  void laterPassesShouldCutTheTextElsewhereAndStillTakeEachTokenOnce() throws IOException {
    Path file = data.write("a.txt", joined(64, "", i -> Character.toString('0' + i)));
    String heldOut = data.write("b.txt", "Another text.").toString();
    TokenDataset text = (TokenDataset) data.open(file, false, 1, 8, "validation", heldOut);
    Batch.Tokens pass = (Batch.Tokens) text.newBatch(8);
    Set<Integer> offsets = new HashSet<>();
    for (int step = 0; step < 6; step++) {
      text.fill(pass, 0, step);
      assertThat(pass.inputs()).containsExactlyInAnyOrder(IntStream.range(48, 112).toArray());
      offsets.add(pass.inputs()[0] % 8);
    }
    assertThat(offsets).hasSizeGreaterThan(1);
  }

  private static String story(int number) {
    return "One day, Tom found " + number + " toys in the park and went home.";
  }

  private static String sum(int number) {
    return number + " + " + number + " = " + 2 * number + ", as anybody in the class knows.";
  }

  private static String joined(int count, String between, IntFunction<String> text) {
    return IntStream.range(0, count).mapToObj(text).collect(joining(between));
  }

  private static double share(TokenDataset text) {
    return (double) text.validationTokens() / (text.validationTokens() + text.shardTokens(0));
  }

  private TokenDataset open(Path path, String... options) {
    return (TokenDataset) data.open(path, options);
  }

  /** The training text with a zero between documents. A context of its length gives it whole. */
  private String training(Path path, String... options) {
    int context = (int) open(path, options).shardTokens(0) - 1;
    TokenDataset text = (TokenDataset) data.open(path, false, 1, context, options);
    Batch.Tokens all = (Batch.Tokens) text.newBatch(1);
    text.fill(all, 0, 0);
    return text(all.inputs());
  }

  private String validation(Path path, String... options) {
    int context = (int) open(path, options).validationTokens() - 1;
    TokenDataset text = (TokenDataset) data.open(path, false, 1, context, options);
    Batch.Tokens all = (Batch.Tokens) text.newBatch(1);
    text.fillValidation(all, 0);
    return text(all.inputs());
  }

  private static String text(int[] tokens) {
    byte[] bytes = new byte[tokens.length];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) tokens[i];
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static List<String> documents(String text) {
    return List.of(text.split("\0", -1));
  }
}
