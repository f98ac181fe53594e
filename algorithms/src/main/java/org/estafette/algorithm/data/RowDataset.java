package org.estafette.algorithm.data;

import org.apiguardian.api.API;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * Labelled rows of features. A shard is reshuffled for every epoch; with batch size B, step s takes
 * positions s·B … s·B + B − 1 of the endless sequence of epochs. Validation has a fixed random
 * order.
 *
 * <p>Filling a batch allocates nothing. Only Estafette's own data sets extend this class.
 */
@API(status = API.Status.STABLE)
public class RowDataset implements CountedValidation, IndexedDataset {
  private final RowTable training;
  private final RowTable validation;
  private final int validationRows;
  private final RowShards shards;

  @API(status = API.Status.INTERNAL)
  protected RowDataset(
      RowTable training, RowTable validation, int validationRows, RowShards shards) {
    this.training = training;
    this.validation = validation;
    this.validationRows = validationRows;
    this.shards = shards;
  }

  /**
   * Assigns rows to shards.
   *
   * @param validation validation rows; may be the training rows themselves
   * @param validationRows how many of them are used
   * @param partitionSeed decides which shard gets which row
   * @param seed decides the order of the batches
   * @throws IllegalArgumentException if a shard would be empty, or there are fewer validation rows
   *     than requested
   */
  public static RowDataset of(
      RowTable training,
      RowTable validation,
      int validationRows,
      int shards,
      Partition partition,
      long partitionSeed,
      long seed) {
    if (validationRows < 1 || validationRows > validation.rows()) {
      throw new IllegalArgumentException(
          "validationRows=" + validationRows + " (expected 1 ... " + validation.rows() + ")");
    }
    Require.argument(
        validation.width() == training.width(),
        "width of validation=%s (expected %s)",
        validation.width(),
        training.width());
    return new RowDataset(
        training,
        validation,
        validationRows,
        RowShards.assign(training.sources(), shards, partition, partitionSeed, seed));
  }

  /** Features of a row, D. */
  public int width() {
    return training.width();
  }

  /** The number of rows of each class in a shard. */
  public int[] classes(int shard) {
    return shards.classes(shard, training.labels());
  }

  @Override
  public int shards() {
    return shards.count();
  }

  @Override
  public long shardTokens(int shard) {
    return shards.size(shard);
  }

  @Override
  public Batch newBatch(int size) {
    return Batch.Rows.of(size, width());
  }

  @Override
  public void fill(Batch batch, int shard, long step) {
    Batch.Rows rows = checkWidth(batch, width());
    for (int i = 0; i < rows.size(); i++) {
      training.copyRow(shards.row(shard, step * rows.size() + i), rows, i);
    }
  }

  @Override
  public long samples(int shard) {
    return shards.size(shard);
  }

  @Override
  public void copySample(int shard, long sample, long position, Batch into, int row) {
    training.copyRow(shards.own(shard, sample), checkWidth(into, width()), row);
  }

  @Override
  public void fillValidation(Batch batch, long step) {
    Batch.Rows rows = checkWidth(batch, width());
    for (int i = 0; i < rows.size(); i++) {
      long position = (step * rows.size() + i) % validationRows;
      validation.copyRow(RowShards.validationRow(validation.rows(), position), rows, i);
    }
  }

  @Override
  public long validationSamples() {
    return validationRows;
  }

  @Override
  public long validationBatches(int batchSize) {
    return Math.max(1, validationRows / batchSize);
  }

  @Override
  public String toString() {
    return Texts.format(
        "%,d rows of %,d values in %d shards, %,d for validation",
        training.rows(), width(), shards.count(), validationRows);
  }

  static Batch.Rows checkWidth(Batch batch, int width) {
    if (batch instanceof Batch.Rows rows && rows.width() == width) {
      return rows;
    }
    throw new IllegalArgumentException(
        "batch="
            + batch.getClass().getSimpleName()
            + (batch instanceof Batch.Rows rows ? " of width " + rows.width() : "")
            + " (expected Rows of width "
            + width
            + ", as created by newBatch)");
  }
}
