package org.estafette.format.data;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * Makes the blocks of one source from its files. The first block also has the validation text: the
 * beginning of each of its pieces, or else a sample of the validation files.
 */
final class SourceBlocks {
  /** More validation text would only delay the first step. */
  private static final int MOST_HELD_OUT = 1 << 21;

  /** The bytes of text that are read for the validation, if the corpus has enough. */
  private static final long VALIDATION_BYTES = 1 << 21;

  private final Pieces training;
  private final @Nullable Pieces validation;
  private final BlockPlan plan;
  private final int vocabulary;
  private final Consumer<Notice> notices;

  /** Of the first block's tokens. */
  private final double heldOutShare;

  /**
   * @param validation null to hold out up to {@code share} of the training files
   */
  SourceBlocks(
      Pieces training,
      @Nullable Pieces validation,
      double share,
      int vocabulary,
      Consumer<Notice> notices) {
    this.training = training;
    this.validation = validation;
    this.vocabulary = vocabulary;
    this.notices = notices;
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

  /**
   * Writes a {@link BlockFile}, and returns the number of its training tokens. After the first
   * block, a damaged piece costs only its rest, since one record must not end a run of weeks.
   */
  long write(int block, OutputStream out) throws IOException {
    BlockFile.Writer writer = new BlockFile.Writer(out, vocabulary);
    List<BlockPlan.Piece> pieces = plan.of(block);
    for (BlockPlan.Piece piece : pieces) {
      boolean splits = block == 0 && heldOutShare > 0;
      Beginning beginning =
          new Beginning(writer, splits ? heldOutShare : 0, MOST_HELD_OUT / pieces.size());
      try {
        training.read(piece.file(), piece.number(), beginning::add);
      } catch (UnreadableDataException e) {
        if (block == 0 || RangeFile.Outage.behind(e) != null) {
          throw e;
        }
        notices.accept(Notice.caution(e.getMessage() + "; the rest of that piece is left out"));
      }
      beginning.divide();
    }
    if (block == 0 && validation != null) {
      holdOut(validation, writer);
    }
    return writer.finish();
  }

  private static void holdOut(Pieces files, BlockFile.Writer writer) throws IOException {
    List<BlockPlan.Piece> pieces = new BlockPlan(files, VALIDATION_BYTES).of(0);
    for (BlockPlan.Piece piece : pieces) {
      int[] room = {Math.max(1, MOST_HELD_OUT / pieces.size())};
      files.read(
          piece.file(),
          piece.number(),
          tokens -> {
            int count = Math.min(room[0], tokens.length);
            if (count > 0) {
              writer.holdOut(Arrays.copyOf(tokens, count));
              room[0] -= count;
            }
          });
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
    private boolean divided;

    Beginning(BlockFile.Writer writer, double share, int most) {
      this.writer = writer;
      this.share = share;
      this.most = most;
      this.divided = share == 0;
    }

    void add(int[] tokens) throws IOException {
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
