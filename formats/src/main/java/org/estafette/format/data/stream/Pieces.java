package org.estafette.format.data.stream;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.RangeFile;

/** Cuts the files of a corpus into pieces that can be read on their own. Thread-safe. */
interface Pieces {
  @FunctionalInterface
  interface Sink {
    /**
     * @param tokens of a document, or of a part of one
     */
    void add(int[] tokens) throws IOException;
  }

  /** A sink throws this to end the reading of a piece early. */
  final class Enough extends IOException {}

  List<RangeFile> files();

  /** Files of one kind have about as many tokens in a byte. */
  default String kind(int file) {
    RangeFile known = files().get(file);
    String name = known.name();
    return known.format() + (DataFile.isPacked(name) ? name.substring(name.lastIndexOf('.')) : "");
  }

  /** Whether a piece of this file costs all before it, unless those have just been read. */
  default boolean isChained(int file) {
    return false;
  }

  /** These pieces will be read next, and are {@link #release released} once all have been. */
  default void prepare(List<BlockPlan.Piece> next) throws IOException {}

  /** See {@link #prepare}. */
  default void release(BlockPlan.Piece piece) {}

  /** The pieces of a file, which are about equally large. */
  int count(int file);

  /** The tokens of a piece, if they are known without reading it. */
  default OptionalLong tokens(int file, int piece) {
    return OptionalLong.empty();
  }

  /**
   * Passes on the tokens of a piece, without those that damage has cost.
   *
   * @throws IOException with a {@link RangeFile.Outage} behind it if a later attempt may succeed
   */
  void read(int file, int piece, Sink into, PieceDamage damage) throws IOException;

  /**
   * Whether any of the first few pieces is mostly sound, unlike those of the wrong kind of data.
   */
  default boolean areReadable() throws IOException {
    for (int i = 0; i < 4; i++) {
      int file = i % files().size();
      PieceDamage damage = new PieceDamage(0, 0, "");
      read(file, Math.min(i / files().size(), count(file) - 1), _ -> {}, damage);
      if (damage.share() <= 0.5) {
        return true;
      }
    }
    return false;
  }

  /** Whether the files hold chats, and not the text that was asked for. */
  boolean holdChats() throws IOException;

  /** About the bytes of a piece. Small corpora get small ones, or they could not be mixed. */
  static long bytesFor(List<RangeFile> files) {
    long all = files.stream().mapToLong(RangeFile::size).sum();
    return Math.max(Math.clamp(all >> 12, 1 << 16, 1 << 19), all >> 21);
  }

  /**
   * The size of a piece in a compressed file. zstd unpacks in steps that would make smaller pieces
   * uneven.
   */
  static long packedBytesFor(List<RangeFile> files) {
    return Math.max(bytesFor(files), 1 << 18);
  }
}
