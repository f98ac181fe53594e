package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.MixtureTask;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.algorithm.train.core.AlternatingTrainer;
import org.estafette.algorithm.train.core.CoreTrainer;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/** Core and full steps in turn, on a least-squares problem with a tensor for each coordinate. */
final class CoreReplays {
  private static final double FLOAT32 = 1e-5;

  private CoreReplays() {}

  /** In float64 with a weak and a strong worker, and in float32 with one that alternates. */
  static List<Check> alternation(Trace trace) {
    JsonNode in = trace.inputs();
    Layout.Builder all = Layout.builder();
    Set<String> kept = new HashSet<>();
    for (int i = 0; i < in.get("mask").size(); i++) {
      all.add(String.valueOf(i), 1);
      if (in.get("mask").get(i).asDouble() != 0) {
        kept.add(String.valueOf(i));
      }
    }
    Layout layout = all.build();
    Core core = Core.of(layout, layout.only(kept));
    double rate = in.get("gamma").asDouble();
    try (Device device = Devices.open("cpu");
        LocalTrainer weak = new CoreTrainer(core, exact(in, core.layout(), rate));
        LocalTrainer strong = exact(in, layout, rate);
        LocalTrainer both =
            new AlternatingTrainer(
                device,
                core,
                onDevice(device, in, layout, rate),
                onDevice(device, in, core.layout(), rate))) {
      return List.of(
          replay(trace, trace.compare(), core, weak, strong),
          replay(trace, new Compare(trace.name() + " in float32", FLOAT32), core, both, both));
    }
  }

  private static Check replay(
      Trace trace, Compare compare, Core core, LocalTrainer ofCore, LocalTrainer ofFull) {
    JsonNode in = trace.inputs();
    List<TensorSpec> tensors = core.full().tensors();
    FlatVector x = ofFull.precision().zeros(ofFull.dimension());
    FlatVector delta = ofFull.precision().zeros(x.length());
    FlatVector part = ofFull.precision().zeros(core.layout().length());
    tensors.forEach(t -> x.set(t.offset(), in.get("x0").get(index(t)).asDouble()));
    for (JsonNode step : trace.outputs().get("trace")) {
      LocalTrainer trainer = step.get("kind").asText().equals("core") ? ofCore : ofFull;
      trainer.load(x);
      trainer.train(new TrainOrder(1, 0, 0, 0, 1), () -> false);
      trainer.pseudoGradient(delta);
      x.axpy(-1, delta);
      core.gather(x, part);
      String at = "step " + step.get("step") + " ";
      compare.vector(
          at + "x", step.get("x"), tensors.stream().mapToDouble(t -> x.get(t.offset())).toArray());
      compare.number(at + "loss_full", step.get("loss_full"), loss(in, core.full(), x, delta));
      compare.number(at + "loss_core", step.get("loss_core"), loss(in, core.layout(), part, delta));
    }
    return compare.done();
  }

  private static int index(TensorSpec coordinate) {
    return Integer.parseInt(coordinate.name());
  }

  /** ½‖Ax − b‖² and its gradient, with only those columns of A that the layout has. */
  private static double loss(JsonNode in, Layout layout, FlatVector x, FlatVector gradient) {
    gradient.fill(0);
    double loss = 0;
    for (int r = 0; r < in.get("b").size(); r++) {
      double[] row = Trace.numbers(in.get("A").get(r));
      double residual = -in.get("b").get(r).asDouble();
      for (TensorSpec t : layout.tensors()) {
        residual += row[index(t)] * x.get(t.offset());
      }
      for (TensorSpec t : layout.tensors()) {
        gradient.set(t.offset(), gradient.get(t.offset()) + row[index(t)] * residual);
      }
      loss += residual * residual / 2;
    }
    return loss;
  }

  private static LocalTrainer exact(JsonNode in, Layout layout, double rate) {
    return new ReferenceTrainer(
        (int) layout.length(), (_, _, x, gradient) -> loss(in, layout, x, gradient), _ -> rate);
  }

  private static DeviceTrainer onDevice(Device device, JsonNode in, Layout layout, double rate) {
    Dataset unread =
        new MixtureTask(1, 2, 1, 1, 1, 2, 2, MixtureTask.Validation.HELD_OUT, 0)
            .dataset(1, Partition.named("iid", 1), 0);
    TrainerOptions options = TrainerOptions.of(new Sgd(0), LearningRate.constant(rate));
    return new DeviceTrainer(device, new LeastSquares(device, in, layout), unread, 1, options);
  }

  private record LeastSquares(Device device, JsonNode in, Layout layout) implements Model {
    @Override
    public void initialize(Float32Vector parameters, long seed) {}

    @Override
    public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
      return CoreReplays.loss(in, layout, device.onHost(parameters), device.onHost(gradient));
    }

    @Override
    public double loss(Batch batch, DeviceVector parameters) {
      return CoreReplays.loss(
          in, layout, device.onHost(parameters), Float64Vector.zeros(layout.length()));
    }

    @Override
    public void close() {}
  }
}
