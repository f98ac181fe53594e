package org.estafette.format.data.stream;

import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import org.apache.commons.io.input.BoundedInputStream;
import org.estafette.format.model.KnownDigests;
import org.jspecify.annotations.Nullable;

/**
 * A mebibyte of a block's file, which a coordinator serves under a name of its own. A node can
 * leave its line idle only between two requests, since TCP goes on with an answer that nobody
 * reads.
 *
 * @param block the block's name
 */
record BlockPart(String block, int number) {
  static final int BYTES = 1 << 20;

  /** A part's name is this prefix, the part's number, and the end of the block's name. */
  private static final String PREFIX =
      KnownDigests.ofLines(List.of("a part of a block")).substring(0, 40);

  private static final int BLOCK_AT = PREFIX.length() + 8;

  /** The part that contains the byte at this offset of a block. */
  static BlockPart at(String block, long offset) {
    return new BlockPart(block, (int) (offset / BYTES));
  }

  /** Parses a part's name; null if it is not one. */
  static @Nullable BlockPart named(String name) {
    return name.startsWith(PREFIX) && name.matches("[0-9a-f]{64}")
        ? new BlockPart(
            CorpusIndex.NAME.substring(0, BLOCK_AT) + name.substring(BLOCK_AT),
            HexFormat.fromHexDigits(name, PREFIX.length(), BLOCK_AT))
        : null;
  }

  String name() {
    return PREFIX + HexFormat.of().toHexDigits(number) + block.substring(BLOCK_AT);
  }

  /** The offset in the block at which this part ends; the last part may end earlier. */
  long end() {
    return (number + 1L) * BYTES;
  }

  /**
   * Ends the stream of the block with this part.
   *
   * @param from the offset in the block at which the stream begins
   */
  InputStream cut(InputStream block, long from) throws IOException {
    return BoundedInputStream.builder()
        .setInputStream(block)
        .setMaxCount(Math.max(0, end() - from))
        .get();
  }
}
