package org.estafette.format.data.stream;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Measures how many tokens a byte gives in each {@link Pieces#kind kind} of file. Compression alone
 * changes that severalfold.
 */
final class TokenYields {
  /** A kind is measured on so many pieces, or on fewer if they have so many bytes. */
  private static final int PIECES = 4;

  private static final long BYTES = 1 << 20;

  private static final class Sample {
    long tokens;
    double bytes;
    int pieces;

    boolean isEnough() {
      return bytes >= BYTES || pieces >= (bytes > 0 ? PIECES : 2 * PIECES);
    }
  }

  private final Pieces pieces;
  private final Map<String, Sample> samples = new HashMap<>();

  TokenYields(Pieces pieces) {
    this.pieces = pieces;
  }

  private Sample sample(int file) {
    return samples.computeIfAbsent(pieces.kind(file), _ -> new Sample());
  }

  /**
   * @param bytes those of the piece that could be read
   */
  void add(BlockPlan.Piece piece, long tokens, double bytes) {
    Sample sample = sample(piece.file());
    sample.tokens += tokens;
    sample.bytes += bytes;
    sample.pieces++;
  }

  /** The tokens of a byte by kind. Kinds that have hardly been met so far are sampled first. */
  Map<String, Double> completed(BlockPlan plan) throws IOException {
    Set<String> kinds = new TreeSet<>();
    for (int file = 0; file < pieces.files().size(); file++) {
      kinds.add(pieces.kind(file));
    }
    boolean mixed = kinds.size() > 1;
    for (int block = 1; mixed && block < plan.blocks(); block++) {
      kinds.removeIf(kind -> samples.get(kind) instanceof Sample known && known.isEnough());
      if (kinds.isEmpty()) {
        break;
      }
      for (BlockPlan.Piece piece : plan.of(block)) {
        // A later piece of a compressed file would cost all before it.
        if (!sample(piece.file()).isEnough()
            && !(pieces.isChained(piece.file()) && piece.number() >= PIECES)) {
          measure(piece, plan.bytes(piece));
        }
      }
    }
    Map<String, Double> all = new TreeMap<>();
    samples.forEach(
        (kind, sample) -> all.put(kind, sample.bytes > 0 ? sample.tokens / sample.bytes : 0));
    return all;
  }

  private void measure(BlockPlan.Piece piece, long bytes) throws IOException {
    // Its damage is told once its own block is read.
    PieceDamage damage = new PieceDamage(0, 0, "");
    long[] tokens = {0};
    pieces.read(piece.file(), piece.number(), more -> tokens[0] += more.length, damage);
    add(piece, tokens[0], bytes * (1 - damage.share()));
  }
}
