package org.estafette.format.data;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;

/**
 * Groups the pieces of a corpus into blocks. Each block has pieces from all over the corpus, so
 * that it is a fair sample even if the files are sorted. Only names and sizes decide that.
 */
final class BlockPlan {
  private static final long KEY = CounterRandom.key("pieces of a corpus");

  /** A corpus has about so many blocks, unless they would get too small or too large. */
  private static final int BLOCKS = 256;

  /** A piece, by its file and its number in that. */
  record Piece(int file, int number) {}

  private final Pieces pieces;

  /** For each file the number of all pieces before it, and then the number of all. */
  private final int[] before;

  /** Where each block begins in the shuffled pieces, and then their number. */
  private final int[] starts;

  /**
   * @param first the fewest bytes of the first block, which holds the validation text too
   */
  BlockPlan(Pieces pieces, long first) {
    this.pieces = pieces;
    this.before = new int[pieces.files().size() + 1];
    for (int file = 0; file < pieces.files().size(); file++) {
      before[file + 1] = Math.addExact(before[file], pieces.count(file));
    }
    int count = before[before.length - 1];
    long usual = Pieces.bytesFor(pieces.files());
    long all = pieces.files().stream().mapToLong(RangeFile::size).sum();
    long wanted = usual * Math.clamp(all / usual / BLOCKS, 4, 16);
    // Large pieces mix better in larger blocks, but a node must not need much of the corpus at
    // once.
    int fewest = Math.clamp(count / 32, 1, 4);
    IntStream.Builder found = IntStream.builder().add(0);
    long bytes = 0;
    for (int i = 0, start = 0; i < count; i++) {
      bytes += bytes(piece(i));
      if (i + 1 == count
          || (bytes >= Math.max(wanted, start == 0 ? first : 0) && i + 1 - start >= fewest)) {
        start = i + 1;
        found.add(start);
        bytes = 0;
      }
    }
    this.starts = found.build().toArray();
  }

  private Piece piece(int place) {
    int index = (int) Permutations.at(KEY, before[before.length - 1], place);
    int found = Arrays.binarySearch(before, index);
    int file = found >= 0 ? found : -found - 2;
    return new Piece(file, index - before[file]);
  }

  private long bytes(Piece piece) {
    return pieces.files().get(piece.file()).size() / pieces.count(piece.file());
  }

  int blocks() {
    return starts.length - 1;
  }

  List<Piece> of(int block) {
    return IntStream.range(starts[block], starts[block + 1]).mapToObj(this::piece).toList();
  }

  /** About the bytes of a block's pieces. */
  long bytes(int block) {
    return of(block).stream().mapToLong(this::bytes).sum();
  }

  /** The tokens of a block, if they are known without reading it. */
  OptionalLong tokens(int block) {
    List<OptionalLong> each =
        of(block).stream().map(piece -> pieces.tokens(piece.file(), piece.number())).toList();
    return each.getFirst().isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(each.stream().mapToLong(OptionalLong::orElseThrow).sum());
  }
}
