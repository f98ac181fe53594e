package org.estafette.algorithm.train;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.MixtureTask;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;

/** Optimizers that are written once take the same steps wherever the parameters are. */
class PortableOptimizerTest {
  private static final Device CPU = Devices.open("cpu");

  /** The CPU, but the host cannot reach its memory directly, as with a GPU. */
  private static final Device FAR =
      (Device)
          Proxy.newProxyInstance(
              Device.class.getClassLoader(),
              new Class<?>[] {Device.class},
              (proxy, method, arguments) -> {
                if (method.getName().equals("onHost")) {
                  return null;
                }
                try {
                  return method.invoke(CPU, arguments);
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              });

  private static final int WIDTH = 8;
  private static final int CLASSES = 4;
  private static final Dataset DATA =
      new MixtureTask(WIDTH, CLASSES, 1, 1, 0.5, 64, 64, MixtureTask.Validation.TRAINING_ROWS, 1)
          .dataset(1, Partition.named("iid", 1), 1);

  private static Float32Vector trained(Device device, InnerOptimizer optimizer) {
    MlpConfig config =
        new MlpConfig(
            java.util.List.of(WIDTH, 6, CLASSES),
            MlpConfig.Activation.RELU,
            MlpConfig.Initialization.HE);
    Float32Vector x = Float32Vector.allocate(config.layout().length());
    try (Mlp model = new Mlp(CPU, config, 4)) {
      model.initialize(x, 2);
    }
    try (DeviceTrainer trainer =
        new DeviceTrainer(
            device,
            new Mlp(device, config, 4),
            DATA,
            4,
            TrainerOptions.of(optimizer, LearningRate.constant(0.01)))) {
      for (int round = 0; round < 3; round++) {
        trainer.load(x);
        TrainOrder order = new TrainOrder(4, 0, 4 * round, 4 * round, 1);
        assertThat(trainer.train(order, () -> false).steps()).isEqualTo(4);
        Float32Vector delta = Float32Vector.allocate(x.length());
        trainer.pseudoGradient(delta);
        x.axpy(-1, delta);
      }
    }
    return x;
  }

  private static void sameThroughCopies(String name, InnerOptimizer optimizer) {
    Float32Vector near = trained(CPU, optimizer);
    Float32Vector far = trained(FAR, optimizer);
    assertThat(near.isFinite()).isTrue();
    assertThat(near.squaredNorm()).isPositive();
    for (long i = 0; i < near.length(); i++) {
      assertThat(far.get(i)).as("%s, element %d", name, i).isEqualTo(near.get(i));
    }
  }

  @Test
  void shouldTakeTheSameStepsThroughCopies() {
    int found = 0;
    for (InnerOptimizerProvider provider : Methods.of(InnerOptimizerProvider.class).all()) {
      InnerOptimizer optimizer =
          provider.create(OptionValues.of(provider.methodInfo().options(), Map.of()));
      if (optimizer instanceof PortableOptimizer) {
        found++;
        sameThroughCopies(provider.methodInfo().name(), optimizer);
      }
    }
    assertThat(found).isPositive();
  }

  @Test
  void shouldEstimateTheSameGradientsThroughCopies() {
    int found = 0;
    for (GradientSource source : Methods.of(GradientSource.class).all()) {
      PortableOptimizer estimates =
          source.create(OptionValues.of(source.methodInfo().options(), Map.of())).orElse(null);
      if (estimates != null) {
        found++;
        sameThroughCopies(
            source.methodInfo().name(),
            new EstimatedGradients(new Momentum(0.9, false, 0), estimates));
      }
    }
    assertThat(found).isPositive();
  }
}
