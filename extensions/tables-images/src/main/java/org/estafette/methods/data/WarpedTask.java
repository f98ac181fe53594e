package org.estafette.methods.data;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.algorithm.data.RowProvider;
import org.estafette.algorithm.data.RowShards;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.methods.flow.Affine;
import org.estafette.methods.flow.Flow;
import org.estafette.methods.flow.FlowLayer;
import org.hipparchus.linear.MatrixUtils;
import org.hipparchus.linear.QRDecomposition;
import org.hipparchus.linear.RealMatrix;

/**
 * Two Gaussian classes seen through an ill-conditioned linear map, whose inverse is their exact
 * flow. A latent vector has 32 standard normal elements around ±2 times a random direction, so the
 * best classifier is right in 97.7 % of the cases. The map scales its elements by factors from 1/10
 * to 10^½, and rotates the result.
 *
 * @param rows training rows, of the two classes in turn
 * @param dataSeed decides the classes, the map, the rows and their partitioning
 */
public record WarpedTask(int rows, long dataSeed) {
  private static final int WIDTH = 32;
  private static final int VALIDATION_ROWS = 4000;
  private static final double DISTANCE = 2;

  /**
   * Generates the rows and partitions them.
   *
   * @param seed decides the order of the batches
   */
  public KnownFlow dataset(int shards, Partition partition, long seed) {
    Flow flow = flow();
    RowTable training = table(flow, rows, 2);
    RowShards own = RowShards.assign(training.sources(), shards, partition, dataSeed, seed);
    return new Rows(training, table(flow, VALIDATION_ROWS, 3), own, flow);
  }

  private Flow flow() {
    RealMatrix normal = MatrixUtils.createRealMatrix(WIDTH, WIDTH);
    double[] scales = new double[WIDTH];
    for (int r = 0; r < WIDTH; r++) {
      normal.setRow(r, normal(CounterRandom.key(dataSeed, 0, r)));
      scales[r] = StrictMath.pow(10, 1 - 1.5 * r / (WIDTH - 1));
    }
    RealMatrix rotation = new QRDecomposition(normal).getQ();
    double[][] weight = MatrixUtils.createRealDiagonalMatrix(scales).multiply(rotation).getData();
    return new Flow(List.of(new Affine(weight, new double[WIDTH])));
  }

  private RowTable table(Flow flow, int count, int part) {
    double[] direction =
        MatrixUtils.createRealVector(normal(CounterRandom.key(dataSeed, 1))).unitVector().toArray();
    FlowLayer.Pass pass = flow.newPass();
    RowTable table = RowTable.empty(count, WIDTH);
    for (int row = 0; row < count; row++) {
      table.labels()[row] = row % 2;
      double[] values = normal(CounterRandom.key(dataSeed, part, row));
      for (int d = 0; d < WIDTH; d++) {
        values[d] += (row % 2 == 0 ? -DISTANCE : DISTANCE) * direction[d];
      }
      pass.decode(values);
      for (int d = 0; d < WIDTH; d++) {
        table.features()[row * WIDTH + d] = (float) values[d];
      }
    }
    return table;
  }

  private static double[] normal(long key) {
    return IntStream.range(0, WIDTH).mapToDouble(d -> CounterRandom.gaussian(key, d)).toArray();
  }

  private static final class Rows extends RowDataset implements KnownFlow {
    private final Flow flow;

    Rows(RowTable training, RowTable validation, RowShards shards, Flow flow) {
      super(training, validation, validation.rows(), shards);
      this.flow = flow;
    }

    @Override
    public Flow flow() {
      return flow;
    }
  }

  @AutoService(DatasetProvider.class)
  public static final class Provider implements RowProvider {
    private static final Option<Integer> ROWS =
        Option.integer("warped.rows", 40, Range.within(2, 1_000_000), "Training rows.");
    private static final Option<Integer> SEED =
        Option.integer(
            "warped.seed", 0, Range.atLeast(0), "Decides the task, whatever the run's seed is.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "warped", "Generated rows of two classes, with a known normalizing flow.", ROWS, SEED);
    }

    @Override
    public Dataset open(DatasetRequest r) {
      return new WarpedTask(r.get(ROWS), r.get(SEED)).dataset(r.shards(), r.partition(), r.seed());
    }
  }
}
