package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Supplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/** Holds loss, gradients and ten steps of a model against recorded float64 numbers. */
abstract class ModelFixtures {
  final Device device = Devices.open("cpu");

  void check(JsonNode fixture, Supplier<Model> models, Batch batch, InnerOptimizer optimizer) {
    Model trained = models.get();
    Layout layout = trained.layout();
    Float32Vector parameters = fill(layout);
    try (Model model = models.get();
        DeviceArena arena = device.allocate("test", 2 * layout.length())) {
      var x = arena.all().slice(0, layout.length());
      var g = arena.all().slice(layout.length(), layout.length());
      device.upload(parameters, x);
      assertThat(model.loss(batch, x)).isCloseTo(fixture.get("loss").asDouble(), within(2e-6));
      assertThat(model.lossAndGradient(batch, x, g))
          .isCloseTo(fixture.get("loss").asDouble(), within(2e-6));
      if (fixture.has("accuracy")) {
        assertThat(model.score(batch, x).accuracy()).isEqualTo(fixture.get("accuracy").asDouble());
      }
      Float32Vector gradient = Float32Vector.allocate(layout.length());
      device.download(g, gradient);
      assertThat(layout.tensors()).hasSize(fixture.get("gradients").size());
      for (TensorSpec tensor : layout.tensors()) {
        JsonNode expected = fixture.get("gradients").get(tensor.name());
        Float32Vector actual = gradient.view(tensor);
        assertThat(actual.length()).as(tensor.name()).isEqualTo(expected.size());
        for (int i = 0; i < expected.size(); i++) {
          assertThat(actual.get(i))
              .as("%s[%d]", tensor.name(), i)
              .isCloseTo(expected.get(i).asDouble(), within(2e-6));
        }
      }
    }
    TrainerOptions options =
        TrainerOptions.of(
            optimizer, LearningRate.constant(fixture.get("config").get("rate").asDouble()));
    try (DeviceTrainer trainer =
        new DeviceTrainer(device, trained, new OneBatch(batch), batch.size(), options)) {
      trainer.load(parameters);
      for (int step = 0; step < 10; step++) {
        double loss = trainer.train(new TrainOrder(1, 0, step, step, 1), () -> false).lastLoss();
        assertThat(loss)
            .as("loss of step %d", step)
            .isCloseTo(fixture.get("losses").get(step).asDouble(), within(2e-5));
      }
    }
  }

  /** The formula of the scripts that make the fixtures. */
  static Float32Vector fill(Layout layout) {
    Float32Vector all = Float32Vector.allocate(layout.length());
    for (int t = 0; t < layout.tensors().size(); t++) {
      TensorSpec spec = layout.tensors().get(t);
      Float32Vector view = all.view(spec);
      String name = "." + spec.name();
      boolean norm = (name.contains(".ln_") || name.contains(".norm.")) && name.endsWith("weight");
      for (int i = 0; i < view.length(); i++) {
        view.set(i, (norm ? 1 : 0) + 0.3 * Math.sin(1 + 0.37 * i + 1.3 * t));
      }
    }
    return all;
  }

  static JsonNode fixture(String name) throws IOException {
    try (InputStream in = ModelFixtures.class.getResourceAsStream(name + ".json")) {
      return new ObjectMapper().readTree(in);
    }
  }
}
