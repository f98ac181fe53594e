package org.estafette.format.data.token;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TokenType;
import org.estafette.format.data.file.TokenFileNames;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.UnsupportedFormats;
import org.estafette.format.data.token.TokenSelection.Origin;
import org.estafette.notice.Texts;

/**
 * A mapped file of tokens.
 *
 * @param memory the whole file
 * @param header bytes before the first token
 */
public record TokenFile(Path path, MemorySegment memory, long header, TokenType type) {
  /** A larger file is several pieces of the corpus. */
  private static final long PIECE = 1 << 28;

  /** The files beside a token file that describe it, and are read with it. */
  static List<Path> companions(Path file) {
    Stream<Path> possible =
        file.toString().endsWith(".ds")
            ? Stream.of(DatatroveFile.index(file), DatatroveFile.metadata(file))
            : Stream.of(file).filter(TokenFileNames::hasIndex).map(TokenFileNames::index);
    return possible.filter(Files::isRegularFile).toList();
  }

  /**
   * Maps a file of any tool.
   *
   * @param vocabulary helps to recognise the width of tokens if nothing states it
   * @throws UnreadableDataException if it is damaged, or holds no integers
   */
  public static TokenFile open(Path path, int vocabulary) throws UnreadableDataException {
    try {
      MemorySegment memory = TokenFolder.map(path);
      UnsupportedFormats.checkDownloaded(
          path.toString(), memory.byteSize(), () -> Files.newInputStream(path));
      if (NumpyFile.hasHeader(memory)) {
        return NumpyFile.read(path, memory);
      }
      if (TokenFileNames.hasIndex(path)) {
        return MegatronFile.read(path, memory);
      }
      return path.toString().endsWith(".ds")
          ? DatatroveFile.read(path, memory, vocabulary)
          : RawTokenFile.read(path, memory, vocabulary);
    } catch (IOException e) {
      throw UnreadableDataException.wrap(path.toString(), 0, e);
    }
  }

  /**
   * This file, if it has as many tokens as something says.
   *
   * @param witness what says so, such as "its header"
   */
  TokenFile expecting(long count, String witness) throws UnreadableDataException {
    long bytes = memory.byteSize() - header;
    if (bytes % type.width() != 0 || count() != count) {
      throw new UnreadableDataException(
          path.toString(),
          Texts.format(
              "it has %d bytes of tokens (expected %d tokens of %d bytes, according to %s): copy"
                  + " or write it again",
              bytes, count, type.width(), witness));
    }
    return this;
  }

  public long count() {
    return (memory.byteSize() - header) / type.width();
  }

  public long get(long index) {
    return type.get(memory.asSlice(header), index);
  }

  public TokenArray tokens() {
    return TokenArray.of(memory.asSlice(header), type);
  }

  /** Ranges that cover all bytes of the file, and end between tokens. */
  List<Origin> origins() {
    long ranges = Math.max(1, Math.ceilDiv(memory.byteSize(), PIECE));
    long step = Math.ceilDiv(count(), ranges);
    List<Origin> origins = new ArrayList<>();
    long offset = 0;
    for (int i = 0; i < ranges; i++) {
      long to = Math.min(count(), (i + 1) * step);
      long end = header + to * type.width();
      origins.add(new Origin(path.toString(), offset, end - offset, to - i * step));
      offset = end;
    }
    return origins;
  }
}
