package org.estafette.format.data.token;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.algorithm.data.TokenType;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.file.UnreadableDataException;

/** Reads a {@code .ds} file of datatrove, with the optional files that describe it. */
final class DatatroveFile {
  /** The first line is "tokenizer|width", in early versions without the width. */
  private static final Pattern METADATA =
      Pattern.compile(".*?(?:\\|([24]))?\\R(\\d{1,18})(?:\\R(?s:.*))?");

  private DatatroveFile() {}

  /** The file that names the tokenizer, the width and the number of tokens. */
  static Path metadata(Path tokens) {
    return Path.of(tokens + ".metadata");
  }

  /** The file that says where each document ends, counted in tokens. */
  static Path index(Path tokens) {
    return Path.of(tokens + ".index");
  }

  /** The file that says which tokens count in the loss. */
  static Path lossMask(Path tokens) {
    return Path.of(tokens + ".loss");
  }

  static TokenFile read(Path path, MemorySegment memory, int vocabulary) throws IOException {
    Path metadata = metadata(path);
    if (Files.isRegularFile(metadata)) {
      Matcher lines =
          METADATA.matcher(new String(Files.readAllBytes(metadata), StandardCharsets.UTF_8));
      if (!lines.matches()) {
        throw new UnreadableDataException(
            metadata.toString(),
            "it is damaged (expected a line such as gpt2|2, and one with the number of tokens):"
                + " copy it again, or delete it");
      }
      long count = Long.parseLong(lines.group(2));
      int width = lines.group(1) == null ? width(memory, count) : Integer.parseInt(lines.group(1));
      return counted(path, memory, width, count, metadata);
    }
    if (Files.isRegularFile(index(path))) {
      long count = lastEnd(index(path));
      return counted(path, memory, width(memory, count), count, index(path));
    }
    return RawTokenFile.read(path, memory, vocabulary);
  }

  private static int width(MemorySegment memory, long count) {
    return memory.byteSize() > 2 * count ? 4 : 2;
  }

  private static TokenFile counted(
      Path path, MemorySegment memory, int width, long count, Path witness)
      throws UnreadableDataException {
    return new TokenFile(path, memory, 0, TokenType.unsigned(width))
        .expecting(count, DataPaths.fileName(witness));
  }

  private static long lastEnd(Path index) throws IOException {
    try (FileChannel file = FileChannel.open(index)) {
      ByteBuffer last = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      file.read(last, Math.max(0, file.size() - Long.BYTES));
      return last.getLong(0);
    }
  }
}
