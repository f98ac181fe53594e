package org.estafette.format.data;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.random.CounterRandom;

/**
 * A folder with tokenized text: {@code training.bin} and {@code validation.bin} with the tokens,
 * {@code blocks.bin} with three numbers for each block of the training text, and {@code info.json}.
 */
final class TokenFolder implements AutoCloseable {
  /** Minimum tokens per block, the smallest unit that is assigned to a shard. */
  private static final int BLOCK = 4096;

  private static final String TRAINING = "training.bin";
  private static final String VALIDATION = "validation.bin";
  private static final String BLOCKS = "blocks.bin";
  private static final String INFO = "info.json";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG.withOrder(ByteOrder.LITTLE_ENDIAN);

  /**
   * Content of {@code info.json}.
   *
   * @param width bytes of a token
   * @param training tokens
   * @param validation tokens
   * @param validationBytes the validation text's size in UTF-8
   * @param documents number of documents
   * @param sources names of the sources, to which the blocks refer by number
   */
  record Info(
      int width,
      long training,
      long validation,
      long validationBytes,
      long documents,
      List<String> sources) {}

  private final Path folder;
  private final int width;
  private final TokenWriter training;
  private final TokenWriter validation;
  private final TokenWriter blocks;
  private final Map<String, Integer> sources = new LinkedHashMap<>();
  private long validationBytes;
  private long documents;
  private long blockStart;
  private int blockSource = -1;

  /** Creates the files in a folder that is empty. */
  TokenFolder(Path folder, int vocabulary) throws IOException {
    this.folder = folder;
    this.width = TokenArray.width(vocabulary);
    this.training = new TokenWriter(folder.resolve(TRAINING), width);
    this.validation = new TokenWriter(folder.resolve(VALIDATION), width);
    this.blocks = new TokenWriter(folder.resolve(BLOCKS), Long.BYTES);
  }

  void countDocument() {
    documents++;
  }

  long documents() {
    return documents;
  }

  /**
   * Adds to the training text.
   *
   * @param document key of the document that the tokens belong to
   * @param offset of the tokens in this document
   */
  void addTraining(int[] tokens, String source, long document, long offset) throws IOException {
    int from = sources.computeIfAbsent(source, s -> sources.size());
    for (int i = 0; i < tokens.length; i++) {
      boolean full = training.count() - blockStart >= BLOCK;
      // Blocks end at text boundaries, unless they would get too long.
      boolean ends = i == 0 || training.count() - blockStart >= 2 * BLOCK;
      if (blockSource != from || (full && ends)) {
        blockSource = from;
        blockStart = training.count();
        blocks.write(blockStart);
        blocks.write(CounterRandom.key(document, offset, i));
        blocks.write(from);
      }
      training.write(tokens[i]);
    }
  }

  void addValidation(int[] tokens, int bytes) throws IOException {
    validation.write(tokens);
    validationBytes += bytes;
  }

  /** Completes the folder. */
  void finish() throws IOException {
    training.finish();
    validation.finish();
    blocks.finish();
    Info info =
        new Info(
            width,
            training.count(),
            validation.count(),
            validationBytes,
            documents,
            List.copyOf(sources.keySet()));
    try (FileChannel file =
        FileChannel.open(
            folder.resolve(INFO), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(JSON.writeValueAsBytes(info)));
      file.force(true);
    }
  }

  @Override
  public void close() throws IOException {
    training.close();
    validation.close();
    blocks.close();
  }

  /** Whether all files of a folder exist and have the recorded sizes. */
  static boolean isComplete(Path folder) throws IOException {
    if (!Files.isRegularFile(folder.resolve(INFO))) {
      return false;
    }
    Info info = JSON.readValue(folder.resolve(INFO).toFile(), Info.class);
    return hasSize(folder.resolve(TRAINING), info.training() * info.width())
        && hasSize(folder.resolve(VALIDATION), info.validation() * info.width())
        && Files.isRegularFile(folder.resolve(BLOCKS));
  }

  private static boolean hasSize(Path file, long bytes) throws IOException {
    return Files.isRegularFile(file) && Files.size(file) == bytes;
  }

  /** Maps the files of a complete folder. */
  static TokenCorpus read(Path folder, Arena arena) throws IOException {
    Info info = JSON.readValue(folder.resolve(INFO).toFile(), Info.class);
    MemorySegment blocks = map(folder.resolve(BLOCKS), arena);
    int count = (int) (blocks.byteSize() / (3 * Long.BYTES));
    long[] starts = new long[count];
    long[] keys = new long[count];
    int[] sources = new int[count];
    for (int i = 0; i < count; i++) {
      starts[i] = blocks.getAtIndex(LONG, 3L * i);
      keys[i] = blocks.getAtIndex(LONG, 3L * i + 1);
      sources[i] = (int) blocks.getAtIndex(LONG, 3L * i + 2);
    }
    return new TokenCorpus(
        new TokenArray(List.of(map(folder.resolve(TRAINING), arena)), info.width()),
        starts,
        keys,
        sources,
        info.sources(),
        new TokenArray(List.of(map(folder.resolve(VALIDATION), arena)), info.width()),
        info.validationBytes());
  }

  /** Maps a file for as long as the segment is reachable. */
  static MemorySegment map(Path file) throws IOException {
    return map(file, Arena.ofAuto());
  }

  private static MemorySegment map(Path file, Arena arena) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
    }
  }
}
