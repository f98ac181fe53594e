package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.memory.Float32Vector;
import org.estafette.methods.data.KnownFlow;
import org.estafette.methods.data.WarpedTask;
import org.estafette.methods.transform.Ball;
import org.estafette.methods.transform.LatentPerturbation;
import org.estafette.methods.transform.LatentPerturbation.Plan;

/** A perceptron on 40 rows of the warped task, whose flow is known. */
final class LatentPerturbationClaims implements ModelClaims {
  private static final int LABELS = 40;
  private static final int STEPS = 2000;
  private static final double MARGIN = 0.04;
  private static final MlpConfig NETWORK = MlpConfig.of(MlpConfig.Activation.RELU, 32, 64, 2);

  private record Accuracies(double clean, double random, double adversarial) {}

  @Override
  public List<Claim> measure(Effort effort) {
    OverSeeds<Accuracies> runs = OverSeeds.measure(effort, LatentPerturbationClaims::accuracies);
    double clean = runs.mean(Accuracies::clean);
    return List.of(
        new Claim(
            "with 40 labels, random ones are at least 4 points ahead of clean training",
            text(
                "accuracy %s, clean %s",
                runs.text(Accuracies::random), runs.text(Accuracies::clean)),
            runs.mean(Accuracies::random) >= clean + MARGIN),
        new Claim(
            "with 40 labels, adversarial ones are at least 4 points ahead of clean training",
            text(
                "accuracy %s, clean %s",
                runs.text(Accuracies::adversarial), runs.text(Accuracies::clean)),
            runs.mean(Accuracies::adversarial) >= clean + MARGIN));
  }

  private static Accuracies accuracies(long seed) {
    KnownFlow data = new WarpedTask(LABELS, seed).dataset(1, new Partition.Iid(), seed);
    Plan random = Plan.random(Ball.L2, 8);
    Plan adversarial = new Plan(Ball.L2, 1.5, 3, 0.75);
    return new Accuracies(
        accuracy(data, DataTransform.NONE, seed),
        accuracy(data, new LatentPerturbation(data, data.flow(), random), seed),
        accuracy(data, new LatentPerturbation(data, data.flow(), adversarial), seed));
  }

  private static double accuracy(KnownFlow data, DataTransform transform, long seed) {
    Device device = Devices.open("cpu");
    Mlp model = new Mlp(device, NETWORK, LABELS);
    Float32Vector x = Float32Vector.allocate(model.layout().length());
    model.initialize(x, seed);
    TrainerOptions options = TrainerOptions.of(new Sgd(0), LearningRate.constant(0.1));
    try (DeviceTrainer trainer = new DeviceTrainer(device, model, data, LABELS, options)) {
      trainer.trainOn(data::fill, transform, seed);
      trainer.load(x);
      trainer.train(new TrainOrder(STEPS, 0, 0, 0, 1), () -> false);
      return trainer.score(Long.MAX_VALUE).accuracy();
    }
  }
}
