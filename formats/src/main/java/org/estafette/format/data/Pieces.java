package org.estafette.format.data;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/** Cuts the files of a corpus into pieces that can be read on their own. Thread-safe. */
interface Pieces {
  /** Receives tokens. */
  @FunctionalInterface
  interface Sink {
    /**
     * @param tokens of a document, or of a part of one
     */
    void add(int[] tokens) throws IOException;
  }

  List<RangeFile> files();

  /** The pieces of a file, which are about equally large. */
  int count(int file);

  /** The tokens of a piece, if they are known without reading it. */
  OptionalLong tokens(int file, int piece);

  /**
   * Passes on the tokens of a piece.
   *
   * @throws IOException with a {@link RangeFile.Outage} behind it if a later attempt may succeed
   */
  void read(int file, int piece, Sink into) throws IOException;

  /** Whether the files hold chats, and not the text that was asked for. */
  boolean holdChats() throws IOException;

  /** About the bytes of a piece. Small corpora get small ones, or they could not be mixed. */
  static long bytesFor(List<RangeFile> files) {
    long all = files.stream().mapToLong(RangeFile::size).sum();
    return Math.max(Math.clamp(all >> 12, 1 << 16, 1 << 19), all >> 21);
  }
}
