package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.MixtureTask;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.diagnostic.Diagnostic.Subject;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.algorithm.train.Sgd;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.OneWorker;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.TensorSpec;
import org.estafette.methods.diagnostic.DropoutStability;
import org.estafette.methods.diagnostic.LineBarrier;
import org.estafette.methods.diagnostic.LossBarrier;

/**
 * Two solutions of a mean-field network f = (1/N)·Σ aᵢ·σ(wᵢ·x) on one mixture task, from different
 * initial weights and batches, for each of four widths N.
 */
final class ConnectivityClaims implements ModelClaims {
  private static final List<Integer> WIDTHS = List.of(16, 64, 256, 1024);
  private static final int STEPS = 1500;
  private static final int BATCH = 32;
  private static final int HELD_OUT = 2000;
  private static final int POINTS = 5;
  private static final double RATE = 0.1;

  private record Rises(double dropout, double path, double line) {}

  @Override
  public List<Claim> measure(Effort effort) {
    List<OverSeeds<Rises>> widths =
        WIDTHS.stream().map(n -> OverSeeds.measure(effort, seed -> rises(n, seed))).toList();
    OverSeeds<Rises> widest = widths.getLast();
    return List.of(
        falls("the cost of dropping half of the units", widths, Rises::dropout),
        falls("the barrier on the paper's path", widths, Rises::path),
        new Claim(
            "at 1,024 units, that barrier is below the straight line's",
            text("%s nats, on the line %s", widest.text(Rises::path), widest.text(Rises::line)),
            widest.mean(Rises::path) < widest.mean(Rises::line)));
  }

  private static Claim falls(
      String what, List<OverSeeds<Rises>> widths, ToDoubleFunction<Rises> figure) {
    return new Claim(
        what + " falls from 16 to 64, 256 and 1,024 units",
        text(
            "%s nats",
            widths.stream().map(runs -> runs.text(figure)).collect(Collectors.joining(", "))),
        IntStream.range(1, widths.size())
            .allMatch(i -> widths.get(i).mean(figure) < widths.get(i - 1).mean(figure)));
  }

  private static Rises rises(int width, long seed) {
    Device device = Devices.open("cpu");
    MixtureTask task = MixtureTask.localMethods(3, seed);
    MlpConfig config = MlpConfig.of(MlpConfig.Activation.RELU, 32, width, 5);
    Dataset data = task.dataset(1, new Partition.Iid(), 2 * seed);
    Dataset reordered = task.dataset(1, new Partition.Iid(), 2 * seed + 1);
    List<Float32Vector> solutions =
        List.of(
            train(device, config, data, 2 * seed), train(device, config, reordered, 2 * seed + 1));
    Mlp model = new Mlp(device, config, HELD_OUT);
    try (DeviceValidator validator = new DeviceValidator(device, model, data, HELD_OUT)) {
      ToDoubleFunction<Float32Vector> loss =
          x -> {
            validator.load(x);
            return validator.score(1).loss();
          };
      Subject subject = new Subject(model, solutions, loss, POINTS);
      return new Rises(
          new DropoutStability().measure(subject).value(),
          new LossBarrier().measure(subject).value(),
          new LineBarrier().measure(subject).value());
    }
  }

  private static Float32Vector train(Device device, MlpConfig config, Dataset data, long seed) {
    MeanField model = new MeanField(device, new Mlp(device, config, BATCH));
    Float32Vector x = Float32Vector.allocate(config.layout().length());
    try (DeviceTrainer trainer =
        new OneWorker(new Sgd(0), RATE, BATCH, STEPS).train(device, model, data, seed)) {
      device.download(trainer.parameters(), x);
    }
    return x;
  }

  /**
   * A perceptron holds a/N. A rate of N·η for w and a is therefore N·η for its first layer, and η/N
   * for its second.
   */
  private static final class MeanField extends LossModel {
    private final Device device;
    private final float units;

    MeanField(Device device, Mlp model) {
      super(model);
      this.device = device;
      this.units = model.config().widths().get(1);
    }

    /** Each a is standard normal; He's initial a/N would have the variance 2/N. */
    @Override
    public void initialize(Float32Vector parameters, long seed) {
      super.initialize(parameters, seed);
      parameters.view(layout().get("layers.1.weight")).scale(1 / Math.sqrt(2 * units));
    }

    @Override
    public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
      double loss = model().lossAndGradient(batch, parameters, gradient);
      for (TensorSpec tensor : layout().tensors()) {
        if (!tensor.name().equals("layers.1.bias")) {
          boolean first = tensor.name().startsWith("layers.0.");
          device.scale(gradient.slice(tensor), first ? units : 1 / units);
        }
      }
      return loss;
    }

    @Override
    public double loss(Batch batch, DeviceVector parameters) {
      return model().loss(batch, parameters);
    }
  }
}
