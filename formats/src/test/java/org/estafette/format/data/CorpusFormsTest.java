package org.estafette.format.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.CorpusPiece;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.DocumentMarks;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Documents of very unequal sizes, sorted by source, in every form and layout that is read. Each
 * source has a letter of its own, by which its part of any text can be counted.
 */
final class CorpusFormsTest {
  private static final String LLAMA = TextProviderTest.LLAMA;
  private static final List<String> SOURCES = List.of("q", "x", "é");
  private static final int CONTEXT = 16;

  @TempDir Path scratch;

  /** What a seed asks for. */
  private record Corpus(List<String> documents, double share) {}

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void everyFormShouldGiveTheSameDocumentsTheShareAndEachTokenOnce(long seed) throws IOException {
    check(draw(seed, 40_000));
  }

  static LongStream moreSeeds() {
    return LongStream.range(3, Long.getLong("estafette.seeds", 24));
  }

  /** Some of these have a document of several megabytes. */
  @Tag("nightly")
  @ParameterizedTest
  @MethodSource("moreSeeds")
  void soShouldMoreAndLargerCorpora(long seed) throws IOException {
    check(draw(seed, seed % 8 == 0 ? 3_000_000 : 100_000));
  }

  private void check(Corpus corpus) throws IOException {
    Tokenizer llama = TokenizerFolder.open(Path.of(LLAMA));
    List<int[]> tokenized = tokens(corpus, llama);
    int[] bytes = joined(tokens(corpus, new ByteTokenizer()));
    Map<Object, int[]> ofText = new LinkedHashMap<>();
    Map<Object, int[]> ofTokens = new LinkedHashMap<>();
    for (TextForms form : TextForms.values()) {
      DataFolder data = new DataFolder(scratch.resolve(form.name()));
      Path path = form.write(data.path, corpus.documents());
      ofText.put(form, checkForm(form, data, path, corpus, bytes, ""));
      if (form == TextForms.SEPARATED) {
        checkForm(form, data, path, corpus, joined(tokenized), LLAMA);
      }
    }
    for (TokenForms form : TokenForms.values()) {
      DataFolder data = new DataFolder(scratch.resolve(form.name()));
      Path path = form.write(data.path, tokenized);
      ofTokens.put(form, checkForm(form, data, path, corpus, joined(tokenized), LLAMA));
    }
    for (Map<Object, int[]> alike : List.of(ofText, ofTokens)) {
      int[] first = alike.values().iterator().next();
      alike.forEach((form, training) -> assertSame(training, first, form + ": training"));
    }
  }

  /** Returns the training tokens. */
  private static int[] checkForm(
      Object form, DataFolder data, Path path, Corpus corpus, int[] all, String tokenizer) {
    assertSame(TokenForms.read(data, path, "tokenizer", tokenizer), all, form + ": documents");

    String share = Double.toString(corpus.share());
    TokenDataset whole = open(data, path, "tokenizer", tokenizer, "validation", share);
    int[] training = training(whole);
    assertThat((double) training.length + whole.validationTokens())
        .as("%s: tokens", form)
        .isCloseTo(all.length, withinPercentage(0.5));
    assertThat(whole.pieces().stream().mapToLong(CorpusPiece::trainingTokens).sum())
        .as("%s: tokens of its pieces", form)
        .isEqualTo(training.length);
    assertShare(form, whole, corpus.share());
    assertSources(form, whole.tokenizer(), training, all, 1 - corpus.share(), 30);
    assertOnePass(form, whole, training);

    int half = corpus.documents().stream().mapToInt(d -> d.getBytes(UTF_8).length).sum() / 2;
    TokenDataset limited =
        open(data, path, "tokenizer", tokenizer, "validation", share, "max-bytes", half + "B");
    assertThat((double) limited.shardTokens(0) + limited.validationTokens())
        .as("%s: tokens within the limit", form)
        .isCloseTo(all.length / 2.0, withinPercentage(12));
    assertShare(form, limited, corpus.share());
    assertSources(form, whole.tokenizer(), training(limited), all, (1 - corpus.share()) / 2, 70);
    return training;
  }

  private static void assertShare(Object form, TokenDataset text, double share) {
    assertThat((double) text.validationTokens() / (text.validationTokens() + text.shardTokens(0)))
        .as("%s: share", form)
        .isCloseTo(share, withinPercentage(20));
  }

  private static void assertSources(
      Object form, Tokenizer tokenizer, int[] some, int[] all, double part, int tolerance) {
    String ofSome = tokenizer.decode(some);
    String ofAll = tokenizer.decode(all);
    for (String source : SOURCES) {
      assertThat((double) count(ofSome, source) / count(ofAll, source))
          .as("%s: part of the source %s", form, source)
          .isCloseTo(part, withinPercentage(tolerance));
    }
  }

  private static long count(String text, String letter) {
    return text.chars().filter(one -> one == letter.charAt(0)).count();
  }

  /** The steps of a pass have each of the windows that cover the training tokens. */
  private static void assertOnePass(Object form, TokenDataset text, int[] training) {
    Batch.Tokens window = (Batch.Tokens) text.newBatch(1);
    int[] taken = new int[(int) text.samples(0)];
    int[] expected = new int[taken.length];
    for (int step = 0; step < taken.length; step++) {
      text.fill(window, 0, step);
      taken[step] = Arrays.hashCode(window.targets());
      int start = start(step, training.length) + 1;
      expected[step] = Arrays.hashCode(Arrays.copyOfRange(training, start, start + CONTEXT));
    }
    Arrays.sort(taken);
    Arrays.sort(expected);
    assertSame(taken, expected, form + ": windows of a pass");
  }

  private static void assertSame(int[] found, int[] expected, String what) {
    assertThat(Arrays.mismatch(found, expected)).as("%s; first difference", what).isEqualTo(-1);
  }

  private static TokenDataset open(DataFolder data, Path path, String... options) {
    return (TokenDataset) data.open(path, false, 1, CONTEXT, options);
  }

  private static int[] training(TokenDataset text) {
    int[] tokens = new int[(int) text.shardTokens(0)];
    Batch.Tokens window = (Batch.Tokens) text.newBatch(1);
    for (int sample = 0; sample < text.samples(0); sample++) {
      text.copySample(0, sample, sample, window, 0);
      tokens[start(sample, tokens.length)] = window.inputs()[0];
      System.arraycopy(window.targets(), 0, tokens, start(sample, tokens.length) + 1, CONTEXT);
    }
    return tokens;
  }

  /** The last window overlaps the one before it. */
  private static int start(int window, int tokens) {
    return Math.min(window * CONTEXT, tokens - 1 - CONTEXT);
  }

  private static List<int[]> tokens(Corpus corpus, Tokenizer tokenizer) {
    DocumentMarks marks = new DocumentMarks(tokenizer);
    return corpus.documents().stream()
        .map(text -> marks.ended(marks.begun(tokenizer.encode(text))))
        .toList();
  }

  private static int[] joined(List<int[]> documents) {
    return documents.stream().flatMapToInt(IntStream::of).toArray();
  }

  /** The sizes of documents are spread evenly over their orders of magnitude. */
  private static Corpus draw(long seed, int bytes) {
    SplittableRandom random = new SplittableRandom(seed);
    List<String> documents = new ArrayList<>();
    for (String source : SOURCES) {
      double size = bytes * random.nextDouble(0.1, 0.6);
      double largest = size / (random.nextBoolean() ? 0.2 : 20);
      for (double left = size; left > 0; left -= documents.getLast().length()) {
        double length = Math.exp(random.nextDouble(Math.log(10), Math.log(largest)));
        documents.add(document(random, source, (int) Math.min(left + 10, length)));
      }
    }
    return new Corpus(documents, List.of(0.1, 0.03, 0.25).get((int) (seed % 3)));
  }

  private static String document(SplittableRandom random, String source, int length) {
    StringBuilder text = new StringBuilder("No. " + random.nextInt(1_000_000));
    while (text.length() < length) {
      text.append(random.nextInt(12) == 0 ? ".\n" : " ").append(source);
      text.append(List.of("the", "little", "dog", "was", "happy").get(random.nextInt(5)));
    }
    return text.toString();
  }
}
