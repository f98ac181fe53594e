package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.RandomStream;
import org.estafette.algorithm.table.TableDataset;
import org.estafette.algorithm.table.TableSchema;
import org.estafette.algorithm.table.TableSchema.Modality;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.OneWorker;
import org.estafette.methods.model.modular.ModularConfig;
import org.estafette.methods.model.modular.ModularNetwork;

/**
 * Two modalities of four columns, which tell equally much about a class. In training, the second is
 * missing in 10 % of one class and 80 % of the other. Parallel fusion is a perceptron on all
 * columns, with the mean in empty cells.
 *
 * <p>MultiModN resists a change in which values are missing only in part: it loses about half as
 * much AUC as the perceptron.
 */
final class MultiModnClaims implements ModelClaims {
  private static final int WIDTH = 8;
  private static final TableSchema SCHEMA =
      TableSchema.numeric(
          WIDTH,
          List.of(
              new Modality("first", List.of(0, 1, 2, 3)),
              new Modality("second", List.of(4, 5, 6, 7))),
          2);

  /** Between the means of the classes in each column: an AUC of 0.93 without empty cells. */
  private static final double DISTANCE = 0.74;

  private static final int ROWS = 3000;

  private static final int BATCH = 64;
  private static final OneWorker WORKER = new OneWorker(AdamW.withDefaults(0), 0.01, BATCH, 1000);
  private static final double FAR_AHEAD = 0.08;

  /** AUC on rows without empty cells, with those of training, and with the classes' swapped. */
  private record Tested(double none, double same, double flipped) {}

  private record Result(Tested modular, Tested parallel) {}

  @Override
  public List<Claim> measure(Effort effort) {
    OverSeeds<Result> runs = OverSeeds.measure(effort, MultiModnClaims::compare);
    return List.of(
        new Claim(
            "when missingness flips between the classes, at least 0.08 AUC ahead of parallel"
                + " fusion",
            text(
                "AUC %s against %s; as in training %s against %s; nothing missing %s against %s",
                runs.text(r -> r.modular().flipped()),
                runs.text(r -> r.parallel().flipped()),
                runs.text(r -> r.modular().same()),
                runs.text(r -> r.parallel().same()),
                runs.text(r -> r.modular().none()),
                runs.text(r -> r.parallel().none())),
            runs.mean(r -> r.modular().flipped() - r.parallel().flipped()) >= FAR_AHEAD));
  }

  private static Result compare(long seed) {
    RandomStream random =
        CounterRandom.stream(CounterRandom.key(CounterRandom.key("modalities"), seed));
    RowTable training = rows(random, 0.1, 0.8);
    RowTable none = rows(random, 0, 0);
    RowTable same = rows(random, 0.1, 0.8);
    RowTable flipped = rows(random, 0.8, 0.1);
    TableDataset data = dataset(training, seed);
    ModularConfig config = new ModularConfig(SCHEMA, SCHEMA.modalities(), 16, 32, false, 1, 0);
    try (Device device = Devices.open("cpu")) {
      ModularNetwork network = new ModularNetwork(device, config, data);
      Mlp mlp = new Mlp(device, MlpConfig.of(MlpConfig.Activation.RELU, WIDTH, 32, 32, 2), BATCH);
      try (DeviceTrainer modular = WORKER.train(device, network, data, seed);
          DeviceTrainer parallel =
              WORKER.train(device, mlp, dataset(imputed(training), seed), seed)) {
        return new Result(
            new Tested(
                Auc.of(network, modular.parameters(), none),
                Auc.of(network, modular.parameters(), same),
                Auc.of(network, modular.parameters(), flipped)),
            new Tested(auc(parallel, none), auc(parallel, same), auc(parallel, flipped)));
      }
    }
  }

  /** Rows whose second modality is missing with these probabilities in class 0 and in class 1. */
  private static RowTable rows(RandomStream random, double... missing) {
    float[] features = new float[ROWS * WIDTH];
    int[] labels = new int[ROWS];
    for (int r = 0; r < ROWS; r++) {
      labels[r] = random.nextInt(2);
      int filled = random.nextDouble() < missing[labels[r]] ? WIDTH / 2 : WIDTH;
      for (int c = 0; c < WIDTH; c++) {
        features[r * WIDTH + c] =
            c < filled ? (float) (random.nextGaussian() + (labels[r] - 0.5) * DISTANCE) : Float.NaN;
      }
    }
    return new RowTable(WIDTH, features, labels, labels);
  }

  private static RowTable imputed(RowTable table) {
    float[] features = table.features().clone();
    for (int i = 0; i < features.length; i++) {
      features[i] = Float.isNaN(features[i]) ? 0 : features[i];
    }
    return new RowTable(WIDTH, features, table.labels(), table.sources());
  }

  private static TableDataset dataset(RowTable table, long seed) {
    return TableDataset.of(SCHEMA, table, table, 1, new Partition.Iid(), seed);
  }

  /** The loss that a row would have in class 0 rises with its probability of class 1. */
  private static double auc(DeviceTrainer trainer, RowTable table) {
    float[] features = imputed(table).features();
    Batch.Rows row = Batch.Rows.of(1, WIDTH);
    double[] scores = new double[table.rows()];
    for (int r = 0; r < scores.length; r++) {
      System.arraycopy(features, r * WIDTH, row.features(), 0, WIDTH);
      scores[r] = trainer.model().loss(row, trainer.parameters());
    }
    return Auc.of(scores, table.labels());
  }
}
