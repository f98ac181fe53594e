package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.RandomStream;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.table.TableDataset;
import org.estafette.algorithm.table.TableSchema;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.Devices;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.IdealCluster;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float32Vector;
import org.estafette.methods.model.modular.ModularConfig;
import org.estafette.methods.model.modular.ModularNetwork;

/**
 * Site A has the columns 0 to 3 of six, and site B has 2 to 5. Each is a worker of a synchronous
 * server in virtual time, alone or with the other, and takes the same steps in both cases.
 */
final class ModnClaims implements ModelClaims {
  /** The class is the sign of the columns' weighted sum plus noise. */
  private static final double[] WEIGHTS = {1.3, -1.2, 0.7, -0.7, 1.0, -0.9};

  private static final double NOISE = 0.8;
  private static final int WIDTH = WEIGHTS.length;
  private static final TableSchema SCHEMA = TableSchema.numeric(WIDTH, List.of(), 2);
  private static final ModularConfig CONFIG = ModularConfig.modn(SCHEMA, 16, 32);
  private static final Site A = new Site(0, 4);
  private static final Site B = new Site(2, 6);
  private static final Site ALL = new Site(0, WIDTH);
  private static final int ROWS = 2000;
  private static final int STEPS = 400;
  private static final int ROUND = 10;
  private static final int BATCH = 32;
  private static final double RATE = 0.003;
  private static final double AHEAD = 0.03;
  private static final double NO_LOSS = 0.01;

  /** It has the columns {@code from} … {@code to − 1}. */
  private record Site(int from, int to) {}

  /** AUC on held-out rows with all columns, with those of A, and with those of B. */
  private record Tested(double all, double ofA, double ofB) {}

  private record Result(Tested joint, Tested a, Tested b) {}

  @Override
  public List<Claim> measure(Effort effort) {
    OverSeeds<Result> runs =
        OverSeeds.measure(
            effort, seed -> new Result(train(seed, A, B), train(seed, A), train(seed, B)));
    double best = Math.max(runs.mean(r -> r.a().all()), runs.mean(r -> r.b().all()));
    return List.of(
        new Claim(
            "on all columns, the joint model is at least 0.03 AUC ahead of each site's own",
            text(
                "AUC %s, site A %s, site B %s",
                runs.text(r -> r.joint().all()),
                runs.text(r -> r.a().all()),
                runs.text(r -> r.b().all())),
            runs.mean(r -> r.joint().all()) >= best + AHEAD),
        new Claim(
            "on a site's own columns, it is at most 0.01 behind",
            text(
                "A's columns %s against %s, B's %s against %s",
                runs.text(r -> r.joint().ofA()),
                runs.text(r -> r.a().ofA()),
                runs.text(r -> r.joint().ofB()),
                runs.text(r -> r.b().ofB())),
            runs.mean(r -> r.a().ofA() - r.joint().ofA()) <= NO_LOSS
                && runs.mean(r -> r.b().ofB() - r.joint().ofB()) <= NO_LOSS));
  }

  private static Tested train(long seed, Site... sites) {
    TableDataset data =
        TableDataset.ofSites(SCHEMA, rows(seed, false, sites), rows(seed, true, ALL), seed);
    try (Device device = Devices.open("cpu");
        ModularNetwork network = new ModularNetwork(device, CONFIG, data);
        DeviceArena trained = device.allocate("parameters", network.layout().length())) {
      Float32Vector x = Float32Vector.allocate(network.layout().length());
      network.initialize(x, seed);
      Server server = server(x, sites.length);
      TrainerOptions options =
          TrainerOptions.of(AdamW.withDefaults(0), LearningRate.constant(RATE));
      IdealCluster.run(
          server,
          sites.length,
          () ->
              new DeviceTrainer(
                  device, new ModularNetwork(device, CONFIG, data), data, BATCH, options),
          server::finished);
      device.upload((Float32Vector) server.parameters(), trained.all());
      return new Tested(
          Auc.of(network, trained.all(), rows(seed, true, ALL)),
          Auc.of(network, trained.all(), rows(seed, true, A)),
          Auc.of(network, trained.all(), rows(seed, true, B)));
    }
  }

  private static Server server(Float32Vector x, int sites) {
    ServerPlan plan =
        IdealCluster.plan(
            sites,
            new LocalSteps.Fixed(ROUND),
            (long) sites * STEPS,
            ServerPlan.ScheduleScope.SHARD);
    return ParameterServer.synchronous(plan, x, Rounds.averaging(x), RoundTerms.mean(sites, 1));
  }

  /** Each site has training rows of its own, and all see the same held-out rows. */
  private static RowTable rows(long seed, boolean heldOut, Site... sites) {
    int rows = ROWS * sites.length;
    float[] features = new float[rows * WIDTH];
    int[] labels = new int[rows];
    for (int r = 0; r < rows; r++) {
      Site site = sites[r / ROWS];
      RandomStream random =
          CounterRandom.stream(
              CounterRandom.key(
                  CounterRandom.key("sites"), seed, heldOut ? -1 : site.from(), r % ROWS));
      double sum = NOISE * random.nextGaussian();
      for (int c = 0; c < WIDTH; c++) {
        double value = random.nextGaussian();
        sum += WEIGHTS[c] * value;
        features[r * WIDTH + c] = c >= site.from() && c < site.to() ? (float) value : Float.NaN;
      }
      labels[r] = sum > 0 ? 1 : 0;
    }
    return new RowTable(
        WIDTH, features, labels, IntStream.range(0, rows).map(r -> r / ROWS).toArray());
  }
}
