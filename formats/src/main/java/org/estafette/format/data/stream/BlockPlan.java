package org.estafette.format.data.stream;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;
import org.estafette.format.data.file.RangeFile;

/**
 * Groups the pieces of a corpus into blocks. Each block has pieces from all over the corpus, so
 * that it is a fair sample even if the files are sorted. Only names and sizes decide that.
 *
 * <p>Files that are read from front to back cannot be sampled like that. A few of them at a time
 * make up a chain of blocks, each of which has their next pieces and its share of all other files.
 */
final class BlockPlan {
  private static final long KEY = CounterRandom.key("pieces of a corpus");

  /** A corpus has about so many blocks, unless they would get too small or too large. */
  private static final int BLOCKS = 256;

  /** The files of a chain. More would mix better, but cost a reader that begins in its middle. */
  private static final int LANES = 4;

  record Piece(int file, int number) {}

  private final Pieces pieces;

  /** For each file the number of all pieces before it, and then the number of all. */
  private final int[] before;

  /** The files whose pieces are scattered over the blocks. */
  private final int[] scattered;

  /** As {@link #before}, but counting only the scattered files. */
  private final int[] scatteredBefore;

  /** The other files, shuffled. */
  private final int[] chained;

  /** The first block of each chain, and then the number of all; empty if there are no chains. */
  private final int[] chains;

  /** Where each block begins in the shuffled scattered pieces, and then their number. */
  private final int[] starts;

  /**
   * @param first the fewest bytes of the first block, which holds the validation text too
   */
  BlockPlan(Pieces pieces, long first) {
    this.pieces = pieces;
    int files = pieces.files().size();
    this.before = piecesBefore(IntStream.range(0, files).toArray());
    this.scattered = IntStream.range(0, files).filter(file -> !pieces.isChained(file)).toArray();
    this.scatteredBefore = piecesBefore(scattered);
    int[] sorted = IntStream.range(0, files).filter(pieces::isChained).toArray();
    this.chained =
        IntStream.range(0, sorted.length)
            .map(i -> sorted[(int) Permutations.at(KEY, sorted.length, i)])
            .toArray();
    long usual = Pieces.bytesFor(pieces.files());
    long all = pieces.files().stream().mapToLong(RangeFile::size).sum();
    long wanted = usual * Math.clamp(all / usual / BLOCKS, 4, 16);
    if (chained.length == 0) {
      this.chains = new int[0];
      this.starts = startsByBytes(wanted, first);
    } else {
      this.chains = chains(Math.max(wanted, LANES * Pieces.packedBytesFor(pieces.files())), all);
      int blocks = chains[chains.length - 1];
      this.starts =
          IntStream.rangeClosed(0, blocks)
              .map(block -> part(scatteredBefore[scattered.length], block, blocks))
              .toArray();
    }
  }

  private int[] piecesBefore(int[] files) {
    int[] counts = new int[files.length + 1];
    for (int i = 0; i < files.length; i++) {
      counts[i + 1] = Math.addExact(counts[i], pieces.count(files[i]));
    }
    return counts;
  }

  private int[] startsByBytes(long wanted, long first) {
    int count = pieces();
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
    return found.build().toArray();
  }

  private int[] chains(long wanted, long all) {
    double blocksPerByte = (double) all / size(Arrays.stream(chained)) / wanted;
    int[] firsts = new int[Math.ceilDiv(chained.length, LANES) + 1];
    for (int chain = 0; chain + 1 < firsts.length; chain++) {
      long blocks = Math.round(blocksPerByte * size(lanes(chain)));
      firsts[chain + 1] = firsts[chain] + (int) Math.max(1, blocks);
    }
    return firsts;
  }

  private long size(IntStream files) {
    return files.mapToLong(file -> pieces.files().get(file).size()).sum();
  }

  private IntStream lanes(int chain) {
    int count = Math.ceilDiv(chained.length, LANES);
    return Arrays.stream(
        chained, part(chained.length, chain, count), part(chained.length, chain + 1, count));
  }

  /** Where one of so many equal parts begins. The first is never empty. */
  private static int part(int all, int index, int parts) {
    return (int) Math.ceilDiv((long) all * index, parts);
  }

  /** The last index whose start is not beyond a number. */
  private static int within(int[] starts, int number) {
    int found = Arrays.binarySearch(starts, number);
    return found >= 0 ? found : -found - 2;
  }

  private Piece piece(int place) {
    int index = (int) Permutations.at(KEY, scatteredBefore[scattered.length], place);
    int file = within(scatteredBefore, index);
    return new Piece(scattered[file], index - scatteredBefore[file]);
  }

  /** The approximate size of a piece in bytes. */
  long bytes(Piece piece) {
    return pieces.files().get(piece.file()).size() / pieces.count(piece.file());
  }

  int pieces() {
    return before[before.length - 1];
  }

  /** The number of a piece, counted over all files. */
  int number(Piece piece) {
    return before[piece.file()] + piece.number();
  }

  /** The file of the piece with that {@link #number}. */
  int fileOf(int number) {
    return within(before, number);
  }

  int blocks() {
    return starts.length - 1;
  }

  /** The first block of each chain; empty if every block stands alone. */
  int[] chains() {
    return Arrays.copyOf(chains, Math.max(0, chains.length - 1));
  }

  List<Piece> of(int block) {
    List<Piece> all = new ArrayList<>();
    if (chains.length > 0) {
      int chain = within(chains, block);
      int index = block - chains[chain];
      int blocks = chains[chain + 1] - chains[chain];
      lanes(chain)
          .forEach(file ->
              IntStream.range(
                      part(pieces.count(file), index, blocks),
                      part(pieces.count(file), index + 1, blocks))
                  .forEach(number -> all.add(new Piece(file, number))));
    }
    IntStream.range(starts[block], starts[block + 1]).mapToObj(this::piece).forEach(all::add);
    return all;
  }

  /** The approximate size of a block's pieces in bytes. */
  long bytes(int block) {
    return of(block).stream().mapToLong(this::bytes).sum();
  }

  /** The tokens of a block, if they are known without reading it. */
  OptionalLong tokens(int block) {
    return pieces.tokens(0, 0).isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(
            of(block).stream()
                .mapToLong(piece -> pieces.tokens(piece.file(), piece.number()).orElseThrow())
                .sum());
  }

  /** The tokens of a block, if a byte has so many in each {@link Pieces#kind} of file. */
  long estimate(int block, Map<String, Double> tokensPerByte) {
    return Math.round(
        of(block).stream()
            .mapToDouble(
                piece -> bytes(piece) * tokensPerByte.getOrDefault(pieces.kind(piece.file()), 0.0))
            .sum());
  }
}
