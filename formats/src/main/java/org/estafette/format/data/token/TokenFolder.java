package org.estafette.format.data.token;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.format.data.corpus.TextPart;

/**
 * A folder with tokenized text: {@code training.bin} and {@code validation.bin} with the tokens,
 * {@code blocks.bin} with three numbers for each block of the training text, and {@code info.json}.
 * If it is known, {@code trace.json} says which files the tokens have come from.
 */
public final class TokenFolder implements TokenSink, AutoCloseable {
  private static final String TRAINING = "training.bin";
  private static final String VALIDATION = "validation.bin";
  private static final String BLOCKS = "blocks.bin";
  private static final String INFO = "info.json";
  private static final String TRACE = "trace.json";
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
  private final TokenBlocks blocks;
  private long validationBytes;
  private long documents;

  /** Creates the files in a folder that is empty. */
  public TokenFolder(Path folder, int vocabulary, TokenBlocks blocks) throws IOException {
    this.folder = folder;
    this.width = TokenArray.width(vocabulary);
    this.training = new TokenWriter(folder.resolve(TRAINING), width);
    this.validation = new TokenWriter(folder.resolve(VALIDATION), width);
    this.blocks = blocks;
  }

  @Override
  public void add(int[] tokens, TextPart part) throws IOException {
    documents += part.last() ? 1 : 0;
    if (part.training()) {
      blocks.add(tokens.length, part.origin().source(), part.origin().key(), part.offset());
      training.write(tokens);
    } else {
      validation.write(tokens);
      validationBytes += part.text().length;
    }
  }

  public void finish(TokenTrace trace) throws IOException {
    training.finish();
    validation.finish();
    writeBlocks();
    if (!trace.equals(TokenTrace.UNKNOWN)) {
      write(TRACE, trace);
    }
    Info info =
        new Info(
            width,
            training.count(),
            validation.count(),
            validationBytes,
            documents,
            blocks.sources());
    write(INFO, info);
  }

  private void writeBlocks() throws IOException {
    long[] starts = blocks.starts();
    long[] keys = blocks.keys();
    int[] sources = blocks.sourceOf();
    try (TokenWriter file = new TokenWriter(folder.resolve(BLOCKS), Long.BYTES)) {
      for (int i = 0; i < starts.length; i++) {
        file.write(starts[i]);
        file.write(keys[i]);
        file.write(sources[i]);
      }
      file.finish();
    }
  }

  private void write(String name, Object content) throws IOException {
    Files.write(
        folder.resolve(name),
        JSON.writeValueAsBytes(content),
        StandardOpenOption.CREATE_NEW,
        StandardOpenOption.SYNC);
  }

  @Override
  public void close() throws IOException {
    training.close();
    validation.close();
  }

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

  public static TokenCorpus read(Path folder, Arena arena) throws IOException {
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
    TokenTrace trace =
        Files.exists(folder.resolve(TRACE))
            ? JSON.readValue(folder.resolve(TRACE).toFile(), TokenTrace.class)
            : TokenTrace.UNKNOWN;
    return new TokenCorpus(
        new TokenArray(List.of(map(folder.resolve(TRAINING), arena)), info.width()),
        starts,
        keys,
        sources,
        info.sources(),
        new TokenArray(List.of(map(folder.resolve(VALIDATION), arena)), info.width()),
        info.validationBytes(),
        trace.pieces(),
        trace.digest());
  }

  /** Maps a file for as long as the segment is reachable. */
  public static MemorySegment map(Path file) throws IOException {
    return map(file, Arena.ofAuto());
  }

  static MemorySegment map(Path file, Arena arena) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
    }
  }
}
