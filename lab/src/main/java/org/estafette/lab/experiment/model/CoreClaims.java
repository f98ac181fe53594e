package org.estafette.lab.experiment.model;

import java.util.List;
import org.estafette.algorithm.data.MixtureTask;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.model.CoreSize;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.algorithm.train.core.AlternatingTrainer;
import org.estafette.algorithm.train.core.Cores;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Texts;

/**
 * A perceptron with two hidden layers of 128 units and its core of 3, trained in turn, against each
 * of them trained alone from the same values, for as many steps as it gets in turn. It has tanh,
 * because with three ReLUs the result depends mostly on how many of them die.
 */
final class CoreClaims implements ModelClaims {
  private static final MlpConfig FULL = MlpConfig.of(MlpConfig.Activation.TANH, 32, 128, 128, 5);
  private static final CoreSize SIZE = new CoreSize(3.0 / 128, 0);
  private static final int STEPS = 3000;
  private static final int BATCH = 64;
  private static final double RATE = 0.05;
  private static final double POINT = 0.01;

  /** Held-out accuracies. */
  private record Result(
      double core, double full, double coreAlone, double fullAlone, double coreOfFullAlone) {}

  @Override
  public List<Claim> measure(Effort effort) {
    OverSeeds<Result> runs = OverSeeds.measure(effort, CoreClaims::compare);
    return List.of(
        new Claim(
            "trained in turn, the core is at most 1 point behind a core trained alone",
            Texts.format(
                "accuracy %s, alone %s, cut from a model trained without it %s",
                runs.text(Result::core),
                runs.text(Result::coreAlone),
                runs.text(Result::coreOfFullAlone)),
            runs.mean(Result::core) >= runs.mean(Result::coreAlone) - POINT),
        new Claim(
            "the full model is within 1 point of one trained alone",
            "accuracy " + runs.text(Result::full) + ", alone " + runs.text(Result::fullAlone),
            Math.abs(runs.mean(Result::full) - runs.mean(Result::fullAlone)) <= POINT));
  }

  private static Result compare(long seed) {
    RowDataset data = MixtureTask.localMethods(3, seed).dataset(1, Partition.named("iid", 1), seed);
    try (Device device = Devices.open("cpu")) {
      Mlp model = new Mlp(device, FULL, BATCH);
      Core slices = Cores.slices(model, SIZE);
      Float32Vector start = Float32Vector.allocate(FULL.layout().length());
      model.initialize(start, seed);
      DeviceTrainer full = trainer(device, model, data);
      DeviceTrainer core = trainer(device, Cores.of(model, SIZE), data);
      try (LocalTrainer inTurn = new AlternatingTrainer(device, slices, full, core)) {
        Float32Vector both = trained(inTurn, start, 2 * STEPS);
        Float32Vector fullAlone = trained(full, start, STEPS);
        Float32Vector coreAlone = trained(core, slices.cutFrom(start), STEPS);
        return new Result(
            accuracy(core, slices.cutFrom(both)),
            accuracy(full, both),
            accuracy(core, coreAlone),
            accuracy(full, fullAlone),
            accuracy(core, slices.cutFrom(fullAlone)));
      }
    }
  }

  /** Plain SGD has no state, so that one trainer serves several runs. */
  private static DeviceTrainer trainer(Device device, Model model, RowDataset data) {
    TrainerOptions options = TrainerOptions.of(new Sgd(0), LearningRate.constant(RATE));
    return new DeviceTrainer(device, model, data, BATCH, options);
  }

  private static Float32Vector trained(LocalTrainer trainer, Float32Vector start, int steps) {
    Float32Vector x = Float32Vector.allocate(trainer.dimension());
    trainer.load(start);
    trainer.train(new TrainOrder(steps, 0, 0, 0, 1), () -> false);
    trainer.pseudoGradient(x);
    x.difference(start, x);
    return x;
  }

  private static double accuracy(DeviceTrainer trainer, Float32Vector x) {
    trainer.load(x);
    return trainer.measure(Long.MAX_VALUE).score().accuracy();
  }
}
