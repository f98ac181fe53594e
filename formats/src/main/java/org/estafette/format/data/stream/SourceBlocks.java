package org.estafette.format.data.stream;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.file.RangeFile;
import org.jspecify.annotations.Nullable;

/**
 * Makes the blocks of one source from its files. The first block also has the validation text: the
 * beginning of each of its pieces, or else a sample of the validation files.
 *
 * <p>Damage costs at most its piece, since one record must not end a run of weeks. Only files of
 * which the first blocks find next to nothing readable are refused.
 */
final class SourceBlocks {
  /** More validation text would only delay the first step. */
  private static final int MOST_HELD_OUT = 1 << 21;

  /** The bytes of text that are read for the validation, if the corpus has enough. */
  private static final long VALIDATION_BYTES = 1 << 21;

  /** The first block takes in at most so many more while most of what it has read is lost. */
  private static final int MOST_ABSORBED = 3;

  /** Files that lose this share are refused, even if some of their pieces are sound. */
  private static final double HOPELESS = 0.9;

  record Written(long tokens, List<Damage> damage) {}

  /** Reads a piece, and returns the number of its tokens. */
  @FunctionalInterface
  private interface PieceUse {
    long read(BlockPlan.Piece piece, int among, PieceDamage damage) throws IOException;
  }

  private final Pieces training;
  private final @Nullable Pieces validation;
  private final BlockPlan plan;
  private final int vocabulary;
  private final boolean estimatesKinds;

  /** The share of the first block's tokens that is held out. */
  private final double heldOutShare;

  /**
   * @param validation null to hold out up to {@code share} of the training files
   * @param estimatesKinds whether the first block notes the {@link BlockNotes#tokensPerByte}
   */
  SourceBlocks(
      Pieces training,
      @Nullable Pieces validation,
      double share,
      int vocabulary,
      boolean estimatesKinds) {
    this.training = training;
    this.validation = validation;
    this.vocabulary = vocabulary;
    this.estimatesKinds = estimatesKinds;
    double wanted =
        validation == null ? share * training.files().stream().mapToLong(RangeFile::size).sum() : 0;
    this.plan = new BlockPlan(training, Math.min((long) (2 * wanted), VALIDATION_BYTES));
    this.heldOutShare = Math.min(Math.max(0.5, share), wanted / plan.bytes(0));
  }

  BlockPlan plan() {
    return plan;
  }

  /** Whether the first block's held-out tokens come from its own pieces. */
  boolean holdsOut() {
    return validation == null;
  }

  Written write(int block, OutputStream out, ReadProgress progress) throws IOException {
    BlockFile.Writer writer = new BlockFile.Writer(out, vocabulary);
    Reading reading = new Reading(training, plan, progress);
    double share = block == 0 ? heldOutShare : 0;
    PieceUse train =
        (piece, among, damage) -> {
          Beginning beginning = new Beginning(writer, share, MOST_HELD_OUT / among);
          Pieces.Sink sink =
              tokens -> {
                beginning.add(tokens);
                reading.advance();
              };
          training.read(piece.file(), piece.number(), sink, damage);
          beginning.divide();
          return beginning.all;
        };
    int absorbed = 0;
    Map<String, Double> tokensPerByte = Map.of();
    if (block > 0) {
      reading.block(block, train);
    } else {
      absorbed = reading.first(train);
      if (validation != null) {
        reading.damage.addAll(holdOut(validation, writer));
      }
      if (estimatesKinds && plan.blocks() > 1 && plan.tokens(0).isEmpty()) {
        tokensPerByte = reading.yields.completed(plan);
      }
    }
    long tokens = writer.finish(new BlockNotes(reading.damage, absorbed, tokensPerByte));
    reading.release();
    return new Written(tokens, reading.damage);
  }

  private List<Damage> holdOut(Pieces files, BlockFile.Writer writer) throws IOException {
    Reading reading = new Reading(files, new BlockPlan(files, VALIDATION_BYTES), ReadProgress.NONE);
    var _ =
        reading.first((piece, among, damage) -> {
          int[] room = {Math.max(1, MOST_HELD_OUT / among)};
          long[] all = {0};
          files.read(
              piece.file(),
              piece.number(),
              tokens -> {
                int count = Math.min(room[0], tokens.length);
                writer.holdOut(Arrays.copyOf(tokens, count));
                room[0] -= count;
                all[0] += count;
                if (room[0] == 0) {
                  throw new Pieces.Enough();
                }
              },
              damage);
          return all[0];
        });
    reading.release();
    return reading.damage;
  }

  /** Goes through blocks of the files for training, or of those for validation. */
  private final class Reading {
    private final Pieces pieces;
    private final BlockPlan blocks;
    private final ReadProgress progress;
    private final TokenYields yields;
    private final List<BlockPlan.Piece> read = new ArrayList<>();
    private final List<Damage> damage = new ArrayList<>();
    private @Nullable PieceDamage worst;
    private int damaged;
    private long bytes;
    private double lost;
    private long expected;
    private int documents;

    Reading(Pieces pieces, BlockPlan blocks, ReadProgress progress) {
      this.pieces = pieces;
      this.blocks = blocks;
      this.progress = progress;
      this.yields = new TokenYields(pieces);
    }

    /** Reads the first block, and returns how many more it has taken in. */
    int first(PieceUse use) throws IOException {
      int last = Math.min(MOST_ABSORBED, blocks.blocks() - 1);
      for (int block = 0; block <= last; block++) {
        double lostBefore = lost;
        block(block, use);
        if (2 * (lost - lostBefore) <= blocks.bytes(block)) {
          return block;
        }
      }
      if (worst != null && (damaged == read.size() || lost >= HOPELESS * bytes)) {
        throw worst.failure();
      }
      return last;
    }

    void block(int block, PieceUse use) throws IOException {
      List<BlockPlan.Piece> all = blocks.of(block);
      expected = bytes + blocks.bytes(block) + 1;
      pieces.prepare(all);
      for (BlockPlan.Piece piece : all) {
        PieceDamage found = damageOf(piece);
        long tokens = use.read(piece, all.size(), found);
        long size = blocks.bytes(piece);
        yields.add(piece, tokens, size * (1 - found.share()));
        read.add(piece);
        damage.addAll(found.all());
        damaged += found.all().isEmpty() ? 0 : 1;
        bytes += size;
        lost += size * found.share();
        if (found.share() > (worst == null ? 0 : worst.share())) {
          worst = found;
        }
      }
    }

    void advance() {
      progress.on(bytes, expected, ++documents);
    }

    private PieceDamage damageOf(BlockPlan.Piece piece) {
      boolean follows = !blocks.equals(plan);
      return new PieceDamage(
          (follows ? plan.pieces() : 0) + blocks.number(piece),
          (follows ? training.files().size() : 0) + piece.file(),
          pieces.files().get(piece.file()).name());
    }

    void release() {
      read.forEach(pieces::release);
    }
  }

  /**
   * Holds out the first documents of a piece. It keeps them until it knows how long the piece is.
   */
  private static final class Beginning {
    private final BlockFile.Writer writer;
    private final double share;
    private final int most;
    private final List<int[]> waiting = new ArrayList<>();
    private long count;
    private long all;
    private boolean divided;

    Beginning(BlockFile.Writer writer, double share, int most) {
      this.writer = writer;
      this.share = share;
      this.most = most;
      this.divided = share == 0;
    }

    void add(int[] tokens) throws IOException {
      all += tokens.length;
      if (divided) {
        writer.train(tokens);
        return;
      }
      waiting.add(tokens);
      count += tokens.length;
      if (count * share >= most || count >= 8L * most) {
        divide();
      }
    }

    void divide() throws IOException {
      long wanted = Math.min(most, Math.round(count * share));
      long left = wanted;
      for (int[] tokens : waiting) {
        // A document is cut only if whole ones would leave far too little.
        int held = tokens.length <= left ? tokens.length : 2 * left > wanted ? (int) left : 0;
        writer.holdOut(Arrays.copyOf(tokens, held));
        writer.train(Arrays.copyOfRange(tokens, held, tokens.length));
        left = held == tokens.length ? left - held : 0;
      }
      waiting.clear();
      divided = true;
    }
  }
}
