package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Float64Vector;
import org.estafette.methods.loss.NoisySoftmax;

/**
 * Noisy Softmax: its noise in float64, and the whole loss in float32, on a perceptron without
 * hidden layers. The gradient of that one's bias, which is 0, is the gradient of the logits.
 */
final class NoisySoftmaxReplays {
  private static final double FLOAT32 = 1e-5;

  private NoisySoftmaxReplays() {}

  static List<Check> run(Trace t) {
    JsonNode in = t.inputs();
    int label = in.get("y").asInt();
    double alpha = in.get("alpha").asDouble();
    double[] draws = Trace.numbers(in.get("xi"));
    Float64Vector row = Trace.vector(in.get("W").get(label));
    Float64Vector features = Trace.vector(in.get("x"));
    double norms = Math.sqrt(row.squaredNorm() * features.squaredNorm());
    double logit = row.dot(features);
    Compare noise = t.compare();
    Compare loss = new Compare(t.name() + " (float32)", FLOAT32);
    noise.number("draws", t.outputs().size(), draws.length);
    for (int i = 0; i < draws.length; i++) {
      JsonNode expected = t.outputs().get(i);
      noise.number(
          "noisy logit " + i,
          expected.get("noisy_logits").get(label),
          logit - NoisySoftmax.noise(alpha, norms, logit, draws[i]));
      train(in, draws[i], expected, loss);
    }
    return List.of(noise.done(), loss.done());
  }

  private static void train(JsonNode in, double xi, JsonNode expected, Compare c) {
    int classes = in.get("W").size();
    int width = in.get("x").size();
    Batch.Rows batch = Batch.Rows.of(1, width);
    batch.labels()[0] = in.get("y").asInt();
    MlpConfig config = MlpConfig.of(MlpConfig.Activation.RELU, width, classes);
    Float32Vector values = Float32Vector.allocate(config.layout().length());
    Float32Vector weights = values.view(config.layout().get("layers.0.weight"));
    for (int i = 0; i < classes * width; i++) {
      weights.set(i, in.get("W").get(i / width).get(i % width).asDouble());
      batch.features()[i % width] = in.get("x").get(i % width).floatValue();
    }
    Device device = Devices.open("cpu");
    double alpha = in.get("alpha").asDouble();
    try (Model model =
            new NoisySoftmax(new Mlp(device, config, 1), device, alpha, (_, _, _) -> xi);
        DeviceArena parameters = device.allocate("parameters", values.length());
        DeviceArena gradient = device.allocate("gradient", values.length())) {
      DeviceVector x = parameters.all();
      device.upload(values, x);
      c.number("loss", expected.get("loss"), model.lossAndGradient(batch, x, gradient.all()));
      c.number("p_noisy", expected.get("p_noisy"), Math.exp(-model.loss(batch, x)));
      c.number("p_clean", expected.get("p_clean"), Math.exp(-model.score(batch, x).loss()));
      device.download(gradient.all(), values);
      c.vector(
          "dloss_dlogits",
          expected.get("dloss_dlogits"),
          values.view(config.layout().get("layers.0.bias")));
    }
  }
}
