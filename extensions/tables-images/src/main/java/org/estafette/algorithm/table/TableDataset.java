package org.estafette.algorithm.table;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.algorithm.data.RowShards;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.data.StoredRows;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * The rows of tables with a {@link TableSchema}. A shard is a site, or a part of one, and need not
 * have all columns. It is reshuffled for every epoch, and validation has a fixed random order.
 *
 * <p>Filling a batch allocates nothing.
 */
public final class TableDataset extends RowDataset implements StoredRows {
  private final TableSchema schema;
  private final List<RowTable> tables;
  private final List<BitSet> present = new ArrayList<>();

  private TableDataset(
      TableSchema schema, RowTable training, RowTable validation, RowShards shards) {
    if (training.width() != schema.width() || validation.width() != schema.width()) {
      throw new IllegalArgumentException(
          Texts.format(
              "widths=%s, %s (expected the schema's, %s)",
              training.width(), validation.width(), schema.width()));
    }
    Require.argument(validation.rows() >= 1, "no validation rows (expected at least one)");
    super(training, validation, validation.rows(), shards);
    this.schema = schema;
    this.tables = List.of(training, validation);
    for (int shard = 0; shard < shards.count(); shard++) {
      present.add(filledColumns(training, shards, shard));
    }
  }

  /**
   * One site's rows, divided into shards.
   *
   * @param seed decides which shard gets which row, and the order of the batches
   * @throws IllegalArgumentException if a shard would be empty, or a width is not the schema's
   */
  public static TableDataset of(
      TableSchema schema,
      RowTable training,
      RowTable validation,
      int shards,
      Partition partition,
      long seed) {
    return new TableDataset(
        schema,
        training,
        validation,
        RowShards.assign(training.sources(), shards, partition, seed, seed));
  }

  /**
   * Several sites in one process, with a shard each.
   *
   * @param training the source of a row is its site, from 0
   * @param seed decides the order of the batches
   * @throws IllegalArgumentException if a site has no rows, or a width is not the schema's
   */
  public static TableDataset ofSites(
      TableSchema schema, RowTable training, RowTable validation, long seed) {
    return new TableDataset(
        schema, training, validation, RowShards.bySource(training.sources(), seed));
  }

  private BitSet filledColumns(RowTable training, RowShards shards, int shard) {
    BitSet filled = new BitSet();
    for (int c = 0; c < schema.columns().size(); c++) {
      for (int i = 0; i < shards.size(shard) && !filled.get(c); i++) {
        int at = shards.own(shard, i) * schema.width() + schema.offset(c);
        filled.set(c, !Float.isNaN(training.features()[at]));
      }
    }
    return filled;
  }

  public TableSchema schema() {
    return schema;
  }

  @Override
  public List<RowTable> tables() {
    return tables;
  }

  /** Whether any training row of the shard has a value in that column of the schema. */
  public boolean has(int shard, int column) {
    return present.get(shard).get(column);
  }

  @Override
  public String toString() {
    long numeric = schema.columns().stream().filter(TableSchema.Column::isNumeric).count();
    return Texts.format(
        "%,d rows, and %,d for validation; columns: %d numeric, %d categorical; %d classes",
        tables.getFirst().rows(),
        validationSamples(),
        numeric,
        schema.columns().size() - numeric,
        schema.classes().size());
  }
}
