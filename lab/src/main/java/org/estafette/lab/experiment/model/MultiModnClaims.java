package org.estafette.lab.experiment.model;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.RandomStream;
import org.estafette.algorithm.table.TableDataset;
import org.estafette.algorithm.table.TableSchema;
import org.estafette.algorithm.table.TableSchema.Modality;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.memory.Float32Vector;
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
@AutoService(ModelClaims.class)
public final class MultiModnClaims implements ModelClaims {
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
  private static final int STEPS = 1000;
  private static final int BATCH = 64;
  private static final double RATE = 0.01;
  private static final double FAR_AHEAD = 0.08;

  /** AUC on rows without empty cells, with those of training, and with the classes' swapped. */
  private record Tested(double none, double same, double flipped) {}

  private record Result(Tested modular, Tested parallel) {}

  @Override
  public String method() {
    return "MultiModN";
  }

  @Override
  public List<Claim> measure(Effort effort) {
    OverSeeds<Result> runs = OverSeeds.measure(effort, MultiModnClaims::compare);
    return List.of(
        new Claim(
            "when missingness flips between the classes, at least 0.08 AUC ahead of parallel"
                + " fusion",
            "AUC "
                + runs.text(r -> r.modular().flipped())
                + " against "
                + runs.text(r -> r.parallel().flipped())
                + "; as in training "
                + runs.text(r -> r.modular().same())
                + " against "
                + runs.text(r -> r.parallel().same())
                + "; nothing missing "
                + runs.text(r -> r.modular().none())
                + " against "
                + runs.text(r -> r.parallel().none()),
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
      try (DeviceTrainer modular = trained(device, network, data, seed);
          DeviceTrainer parallel = trained(device, mlp, dataset(imputed(training), seed), seed)) {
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

  private static DeviceTrainer trained(Device device, Model model, Dataset data, long seed) {
    TrainerOptions options = TrainerOptions.of(AdamW.withDefaults(0), LearningRate.constant(RATE));
    DeviceTrainer trainer = new DeviceTrainer(device, model, data, BATCH, options);
    Float32Vector x = Float32Vector.allocate(trainer.dimension());
    model.initialize(x, seed);
    trainer.load(x);
    trainer.train(new TrainOrder(STEPS, 0, 0, 0, 1), () -> false);
    return trainer;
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
