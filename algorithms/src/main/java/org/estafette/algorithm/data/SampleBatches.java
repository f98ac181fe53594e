package org.estafette.algorithm.data;

import org.jspecify.annotations.Nullable;

/**
 * Fills batches with any consecutive samples of a shard, from a source that knows only whole steps.
 * For a batch size of B, sample j of a shard is sample j mod B of its whole step j div B.
 *
 * <p>It is not thread-safe. It allocates one batch when the first part of a step is asked for.
 */
public final class SampleBatches implements BatchSource {
  private static final long NONE = -1;

  private final BatchSource wholeSteps;
  private final Dataset data;
  private final int batchSize;

  /** The rows that a sample takes in a batch. A pair of preferences takes two. */
  private final int sampleRows;

  /** The whole step that was read last. It is kept because the next part often begins in it. */
  private @Nullable Batch kept;

  private int keptShard;
  private long keptStep = NONE;

  /**
   * @param data makes the batches
   * @param batchSize the samples of a whole step
   */
  public SampleBatches(BatchSource wholeSteps, Dataset data, int batchSize) {
    this.wholeSteps = wholeSteps;
    this.data = data;
    this.batchSize = batchSize;
    this.sampleRows = data instanceof ExampleDataset packed && packed.examples().paired() ? 2 : 1;
  }

  /**
   * @param batch takes as many samples as it has room for
   * @param step says where they begin; see {@link StepNumbers}
   */
  @Override
  public void fill(Batch batch, int shard, long step) {
    long first = StepNumbers.firstSample(step, batchSize);
    int count = batch.size() / sampleRows;
    if (count == batchSize && first % batchSize == 0) {
      wholeSteps.fill(batch, shard, first / batchSize);
      return;
    }
    for (int done = 0; done < count; ) {
      int from = (int) ((first + done) % batchSize);
      int taken = Math.min(count - done, batchSize - from);
      Batch whole = wholeStep(shard, (first + done) / batchSize);
      copyRows(whole, from * sampleRows, batch, done * sampleRows, taken * sampleRows);
      done += taken;
    }
  }

  private Batch wholeStep(int shard, long step) {
    if (kept == null) {
      kept = data.newBatch(batchSize);
    }
    if (keptShard != shard || keptStep != step) {
      keptStep = NONE; // The source may fail half-way.
      wholeSteps.fill(kept, shard, step);
      keptShard = shard;
      keptStep = step;
    }
    return kept;
  }

  /** Copies consecutive rows or sequences between batches of the same form. */
  public static void copyRows(Batch source, int from, Batch target, int to, int rows) {
    if (source instanceof Batch.Tokens tokens) {
      Batch.Tokens into = WindowDataset.tokensOf(target, tokens.length());
      int n = tokens.length();
      System.arraycopy(tokens.inputs(), from * n, into.inputs(), to * n, rows * n);
      System.arraycopy(tokens.targets(), from * n, into.targets(), to * n, rows * n);
    } else {
      Batch.Rows table = (Batch.Rows) source;
      Batch.Rows into = (Batch.Rows) target;
      int n = table.width();
      System.arraycopy(table.features(), from * n, into.features(), to * n, rows * n);
      System.arraycopy(table.labels(), from, into.labels(), to, rows);
    }
  }
}
