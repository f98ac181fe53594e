package org.estafette.training.migration.reading;

import static org.estafette.format.data.corpus.TextRequest.absolute;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.Split;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.token.TokenFolder;
import org.estafette.format.data.token.TokenSplits;
import org.estafette.notice.Texts;
import org.estafette.platform.Folders;
import org.jspecify.annotations.Nullable;

/**
 * Token files as data.rules 2 to 5 read them: files from nanoGPT (two or four bytes per token, no
 * header) and llm.c (a 1024-byte header that gives the token width). If there are no validation
 * files, the end of the training files is used.
 */
final class FormerTokenFiles {
  private static final int HEADER = 1024;
  private static final int GPT2 = 20240520;
  private static final int LLAMA3 = 20240801;
  private static final long BLOCK = 4096;

  private static final long MAX_BLOCKS = 1 << 20;

  private static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  /** Validation tokens sampled to estimate the bytes of text per token. */
  private static final int SAMPLE = 1 << 16;

  /** No tokenizer has this many tokens. */
  private static final int MAX_VOCABULARY = 1 << 20;

  /** Places in a file from which the width of its tokens is recognised. */
  private static final int WIDTH_SAMPLE = 4096;

  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private record Tokens(Path file, MemorySegment memory, int width) {}

  private FormerTokenFiles() {}

  /**
   * As rules 3 to 5 find them: the path itself, or the files of a folder that are named after a
   * split.
   *
   * @param excluded a file that is not to be listed
   */
  static TokenSplits bySplits(Path path, @Nullable Path excluded, SplitUse use) throws IOException {
    if (!Files.isDirectory(path)) {
      return TokenSplits.ofFile(path);
    }
    List<String> names =
        list(path).stream()
            .filter(file -> excluded == null || !absolute(file).equals(absolute(excluded)))
            .map(DataPaths::fileName)
            .toList();
    Map<String, Split> found = new HashMap<>();
    for (String name : names) {
      // Trainer saves its settings under this name; before PyTorch 1.6 they were no zip.
      if (name.endsWith(".bin")
          && !name.equals("training_args.bin")
          && !DataPaths.isZip(path.resolve(name))) {
        TokenSplits.split(name).ifPresent(split -> found.put(name, split));
      }
    }
    if (!found.containsValue(Split.TRAINING) && !found.containsValue(Split.VALIDATION)) {
      return TokenSplits.NONE;
    }
    SplitFiles splits = SplitFiles.of(names, found).usedFor(use);
    return new TokenSplits(
        splits.training().stream().map(path::resolve).toList(),
        splits.validation().stream().map(path::resolve).toList(),
        splits.notices());
  }

  /** As rules 2 find them: every name that contains "val" is for validation. */
  static TokenSplits byVal(Path path) throws IOException {
    List<Path> files =
        Files.isDirectory(path)
            ? list(path).stream()
                .filter(f -> DataPaths.fileName(f).matches(".*(train|val).*\\.bin"))
                .toList()
            : TokenSplits.ofFile(path).all();
    return new TokenSplits(
        files.stream().filter(f -> !DataPaths.fileName(f).contains("val")).toList(),
        files.stream().filter(f -> DataPaths.fileName(f).contains("val")).toList(),
        List.of());
  }

  private static List<Path> list(Path folder) throws IOException {
    return Folders.list(folder).stream().filter(Files::isRegularFile).sorted().toList();
  }

  /**
   * Maps token files.
   *
   * @param validation share for validation if there is no validation file
   * @param anyWidth whether a file without a header may have four bytes per token
   * @throws UnreadableDataException if one is damaged, or their token widths differ
   */
  static TokenCorpus read(
      TokenSplits files, Tokenizer tokenizer, double validation, boolean anyWidth)
      throws IOException {
    List<Tokens> training = new ArrayList<>();
    for (Path file : files.training()) {
      training.add(open(file, tokenizer, anyWidth));
    }
    List<Tokens> heldOut = new ArrayList<>();
    for (Path file : files.validation()) {
      heldOut.add(open(file, tokenizer, anyWidth));
    }
    int width = (training.isEmpty() ? heldOut : training).getFirst().width();
    for (Tokens tokens : Stream.concat(training.stream(), heldOut.stream()).toList()) {
      if (tokens.width() != width) {
        throw new UnreadableDataException(
            tokens.file().toString(),
            Texts.format(
                "it has %s bytes per token (expected %s, as in the other files)",
                tokens.width(), width));
      }
    }
    List<MemorySegment> train = memory(training);
    List<MemorySegment> validate = memory(heldOut);
    if (validate.isEmpty()) {
      MemorySegment last = train.removeLast();
      long all = new TokenArray(train, width).length() + last.byteSize() / width;
      long share = Math.min(last.byteSize() / width, (long) (all * validation));
      long cut = last.byteSize() - share * width;
      train.add(last.asSlice(0, cut));
      validate.add(last.asSlice(cut));
    }
    return corpus(new TokenArray(train, width), new TokenArray(validate, width), tokenizer);
  }

  private static List<MemorySegment> memory(List<Tokens> tokens) {
    return new ArrayList<>(tokens.stream().map(Tokens::memory).toList());
  }

  private static Tokens open(Path file, Tokenizer tokenizer, boolean anyWidth)
      throws UnreadableDataException {
    MemorySegment all;
    try {
      all = TokenFolder.map(file);
    } catch (IOException e) {
      throw UnreadableDataException.wrap(file.toString(), 0, e);
    }
    int magic = all.byteSize() < HEADER ? 0 : all.get(INT, 0);
    if (magic != GPT2 && magic != LLAMA3) {
      if (all.byteSize() == 0 || all.byteSize() % 2 != 0) {
        throw new UnreadableDataException(
            file.toString(),
            "it has "
                + all.byteSize()
                + " bytes (expected token files of nanoGPT, with two or four bytes per token, or of"
                + " llm.c)");
      }
      return new Tokens(file, all, anyWidth ? width(file, all, tokenizer) : 2);
    }
    int width = magic == GPT2 ? 2 : 4;
    long count = Integer.toUnsignedLong(all.get(INT, 2 * Integer.BYTES));
    if (HEADER + count * width != all.byteSize()) {
      throw new UnreadableDataException(
          file.toString(),
          all.byteSize(),
          Texts.format(
              "unexpected end of file (expected %s tokens of %s bytes, according to its header)",
              count, width),
          null);
    }
    return new Tokens(file, all.asSlice(HEADER), width);
  }

  /**
   * The bytes per token of a file without a header. Two tokens of two bytes, read as one, give a
   * huge number unless the second is among the first sixteen, and no text has those at every other
   * place.
   */
  private static int width(Path file, MemorySegment all, Tokenizer tokenizer)
      throws UnreadableDataException {
    // A vocabulary of a few letters does have them there.
    long bound = tokenizer.vocabulary() <= 256 ? 1 << 16 : MAX_VOCABULARY;
    if (!allBelow(all, Integer.BYTES, bound)) {
      return 2;
    }
    if (allBelow(all, Long.BYTES, bound)) {
      throw new UnreadableDataException(
          file.toString(),
          "it has 8 bytes per token (expected 2 or 4): save the tokens with astype('uint32')");
    }
    return 4;
  }

  private static boolean allBelow(MemorySegment all, int width, long bound) {
    long count = all.byteSize() / width;
    boolean below = all.byteSize() % width == 0;
    for (int i = 0; below && i < WIDTH_SAMPLE; i++) {
      long at = count * i / WIDTH_SAMPLE * width;
      long value = width == Long.BYTES ? all.get(LONG, at) : all.get(INT, at);
      below = value >= 0 && value < bound;
    }
    return below;
  }

  private static TokenCorpus corpus(
      TokenArray training, TokenArray validation, Tokenizer tokenizer) {
    long block = Math.max(BLOCK, training.length() / MAX_BLOCKS);
    int count = (int) ((training.length() + block - 1) / block);
    long[] starts = new long[count];
    long[] keys = new long[count];
    for (int i = 0; i < count; i++) {
      starts[i] = i * block;
      keys[i] = CounterRandom.key(i, starts[i]);
    }
    return new TokenCorpus(
        training,
        starts,
        keys,
        new int[count],
        List.of("tokens"),
        validation,
        textBytes(validation, tokenizer),
        List.of(),
        "");
  }

  private static long textBytes(TokenArray tokens, Tokenizer tokenizer) {
    int[] sample = new int[(int) Math.min(SAMPLE, tokens.length())];
    tokens.copy(0, sample.length, sample, 0);
    if (Arrays.stream(sample).anyMatch(token -> token >= tokenizer.vocabulary())) {
      throw new IllegalArgumentException(
          "the data has tokens that the tokenizer lacks (expected the run's own data and"
              + " tokenizer)");
    }
    double bytes = tokenizer.decode(sample).getBytes(StandardCharsets.UTF_8).length;
    return Math.round(bytes / Math.max(1, sample.length) * tokens.length());
  }
}
