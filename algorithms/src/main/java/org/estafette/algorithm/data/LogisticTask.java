package org.estafette.algorithm.data;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.notice.Require;

/**
 * Two classes that are linearly separable up to noise: features a are normal, the label is 1 with
 * probability 1 / (1 + exp(−⟨w, a⟩)).
 *
 * <p>Rows belong to groups, which are the sources of the partition: group g has its own true
 * weights w_g = w + heterogeneity·u_g and its own feature mean heterogeneity·v_g, with w about
 * {@code sharpness} long and u_g, v_g about 1 long, all normal. With heterogeneity 0 all groups are
 * identical.
 *
 * @param width features of a row, D
 * @param sharpness approximate norm of w; larger means less label noise
 * @param heterogeneity how much groups differ; 0 for not at all
 * @param rows training rows, equally many of each group
 * @param validationRows rows held out, equally many of each group
 * @param dataSeed decides true weights, rows and partitioning, independently of the run's seed
 */
public record LogisticTask(
    int width,
    int groups,
    double sharpness,
    double heterogeneity,
    int rows,
    int validationRows,
    long dataSeed) {

  public LogisticTask {
    Require.argument(
        width >= 1 && groups >= 1 && rows >= groups && validationRows >= 1,
        "width=%s, groups=%s, rows=%s, validationRows=%s (expected >= 1, and at least one row per"
            + " group)",
        width,
        groups,
        rows,
        validationRows);
    Require.argument(
        sharpness >= 0 && heterogeneity >= 0,
        "sharpness=%s, heterogeneity=%s (expected >= 0)",
        sharpness,
        heterogeneity);
  }

  /**
   * Generates the rows and partitions them.
   *
   * @param seed decides the order of the batches
   */
  public RowDataset dataset(int shards, Partition partition, long seed) {
    return RowDataset.of(
        table(rows, 3),
        table(validationRows, 4),
        validationRows,
        shards,
        partition,
        dataSeed,
        seed);
  }

  private RowTable table(int count, int part) {
    RowTable empty = RowTable.empty(count, width);
    RowTable table = new RowTable(width, empty.features(), empty.labels(), new int[count]);
    double scale = 1 / Math.sqrt(width);
    for (int row = 0; row < count; row++) {
      int group = (int) ((long) row * groups / count);
      long common = CounterRandom.key(dataSeed, 0);
      long truth = CounterRandom.key(dataSeed, 1, group);
      long mean = CounterRandom.key(dataSeed, 2, group);
      long key = CounterRandom.key(dataSeed, part, row);
      double logit = 0;
      for (int d = 0; d < width; d++) {
        double feature =
            CounterRandom.gaussian(key, d)
                + heterogeneity * scale * CounterRandom.gaussian(mean, d);
        double weight =
            scale
                * (sharpness * CounterRandom.gaussian(common, d)
                    + heterogeneity * CounterRandom.gaussian(truth, d));
        logit += weight * feature;
        table.features()[row * width + d] = (float) feature;
      }
      double probability = 1 / (1 + StrictMath.exp(-logit));
      table.labels()[row] = CounterRandom.uniform(key, width) < probability ? 1 : 0;
      table.sources()[row] = group;
    }
    return table;
  }

  @AutoService(DatasetProvider.class)
  public static final class Provider implements RowProvider {
    private static final Option<Integer> WIDTH =
        Option.integer("logistic.width", 32, Range.atLeast(1), "Features per row.");
    private static final Option<Integer> GROUPS =
        Option.integer("logistic.groups", 8, Range.atLeast(1), "Groups of rows.");
    private static final Option<Double> SHARPNESS =
        Option.number("logistic.sharpness", 4.0, Range.atLeast(0), "How certain the labels are.");
    private static final Option<Double> HETEROGENEITY =
        Option.number("logistic.heterogeneity", 0.5, Range.atLeast(0), "How much groups differ.");
    private static final Option<Integer> ROWS =
        Option.integer("logistic.rows", 16_000, Range.atLeast(1), "Training rows.");
    private static final Option<Integer> VALIDATION_ROWS =
        Option.integer("logistic.validation-rows", 4_000, Range.atLeast(1), "Validation rows.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "logistic",
          "Generated rows of two linearly separable classes.",
          WIDTH,
          GROUPS,
          SHARPNESS,
          HETEROGENEITY,
          ROWS,
          VALIDATION_ROWS);
    }

    @Override
    public Dataset open(DatasetRequest r) {
      return new LogisticTask(
              r.get(WIDTH),
              r.get(GROUPS),
              r.get(SHARPNESS),
              r.get(HETEROGENEITY),
              r.get(ROWS),
              r.get(VALIDATION_ROWS),
              r.seed())
          .dataset(r.shards(), r.partition(), r.seed());
    }
  }
}
