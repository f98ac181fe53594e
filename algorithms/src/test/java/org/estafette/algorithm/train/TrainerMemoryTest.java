package org.estafette.algorithm.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.Locale;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Allocations;
import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelMemory;
import org.estafette.algorithm.model.OneBatch;
import org.estafette.device.Device;
import org.estafette.device.DeviceMemoryException;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrainerMemoryTest {
  private static final GptConfig CONFIG = new GptConfig(17, 12, 2, 2, 16, true);
  private static final OneBatch DATA = new OneBatch(Batch.Tokens.of(3, 12));
  private static final TrainerOptions ADAM =
      TrainerOptions.of(AdamW.withDefaults(0.1), LearningRate.constant(1e-2));
  private static final TrainOrder ORDER = new TrainOrder(3, 0, 0, 0, 1);

  /** Asks for {@code elements}, and cannot use them. */
  private static class FailingModel implements Model {
    private final long elements;
    private int closed;

    FailingModel(long elements) {
      this.elements = elements;
    }

    @Override
    public Layout layout() {
      return Layout.of("x", 5);
    }

    @Override
    public void initialize(Float32Vector parameters, long seed) {}

    @Override
    public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
      return 0;
    }

    @Override
    public double loss(Batch batch, DeviceVector parameters) {
      return 0;
    }

    @Override
    public ModelMemory memory() {
      return new ModelMemory() {
        @Override
        public long elements() {
          return elements;
        }

        @Override
        public String purpose() {
          return "activations of Stubborn";
        }

        @Override
        public void workIn(DeviceVector memory) {
          throw new IllegalStateException("no");
        }
      };
    }

    @Override
    public void close() {
      closed++;
    }
  }

  /** The CPU, but the host cannot reach its memory directly, as with a GPU. */
  private static Device far(Device cpu) {
    return (Device)
        Proxy.newProxyInstance(
            Device.class.getClassLoader(),
            new Class<?>[] {Device.class},
            (proxy, method, arguments) ->
                method.getName().equals("onHost") ? null : method.invoke(cpu, arguments));
  }

  @ParameterizedTest
  @CsvSource({"true, false, 0, 4", "true, false, 1, 5", "false, false, 0, 5", "false, true, 1, 7"})
  void shouldAllocateOneArenaOfTheSizeOfItsFootprint(
      boolean onHost, boolean overlapping, int steps, int vectors) {
    Device cpu = Devices.open("cpu");
    Allocations allocations = new Allocations(onHost ? cpu : far(cpu), Long.MAX_VALUE);
    Device device = allocations.device();
    Gpt gpt = new Gpt(device, CONFIG, 3);
    TrainerOptions options =
        new TrainerOptions(ADAM.optimizer(), ADAM.learningRate(), 0, false, steps, null);
    long bytes = DeviceTrainer.footprint("worker", device, gpt, options, overlapping).bytes();
    assertThat(allocations.elements()).isEmpty();
    VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, CONFIG.layout().length());
    try (DeviceTrainer trainer = new DeviceTrainer(device, gpt, DATA, 3, options, overlapping);
        Lease start = pool.lease()) {
      trainer.loadShared(start);
      trainer.train(ORDER, () -> false);
      trainer.finishRound(pool::lease).close();
      trainer.validate(1);
      trainer.restore(trainer.state());
    }
    long least = vectors * CONFIG.layout().length() + gpt.memory().elements();
    assertThat(allocations.elements()).containsExactly(bytes / Float.BYTES);
    assertThat(bytes / Float.BYTES).isBetween(least, least + 63);
    assertThat(allocations.open()).isZero();
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void shouldHoldASharedStartOnlyForItsRoundAndNeverWriteToIt() {
    Device cpu = Devices.open("cpu");
    long n = CONFIG.layout().length();
    VectorPool answers = VectorPool.unbounded("answers", Precision.FLOAT32, n);
    Float32Vector expected = Float32Vector.allocate(n);
    Float32Vector initial = Float32Vector.allocate(n);
    try (DeviceTrainer copying = new DeviceTrainer(cpu, new Gpt(cpu, CONFIG, 3), DATA, 3, ADAM);
        DeviceTrainer sharing = new DeviceTrainer(cpu, new Gpt(cpu, CONFIG, 3), DATA, 3, ADAM)) {
      copying.model().initialize(initial, 1);
      Lease start = answers.lease();
      FlatVector shared = start.vector();
      shared.copyFrom(initial);
      copying.load(initial);
      copying.train(ORDER, () -> false);
      copying.pseudoGradient(expected);

      sharing.loadShared(start);
      start.close();
      sharing.train(ORDER, () -> false);
      assertThat(answers.outstanding()).isOne();
      Lease push = sharing.finishRound(() -> Lease.unpooled(Float32Vector.allocate(n)));

      assertThat(answers.outstanding()).isZero();
      assertThat(expected.squaredNorm()).isPositive();
      assertThat(mismatch(shared, initial)).isEqualTo(-1);
      // The next round leaves a push alone that may have to be sent again.
      sharing.load(initial);
      sharing.train(ORDER, () -> false);
      assertThat(mismatch(push.vector(), expected)).isEqualTo(-1);
    }
  }

  private static long mismatch(FlatVector a, Float32Vector b) {
    return ((Float32Vector) a).segment().mismatch(b.segment());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void shouldFreeALargeGradientBeforeItAsksForThePush() {
    Device cpu = Devices.open("cpu");
    int n = 9 << 20;
    DeviceVector[] written = new DeviceVector[1];
    Model model =
        new FailingModel(0) {
          @Override
          public Layout layout() {
            return Layout.of("x", n);
          }

          @Override
          public double lossAndGradient(Batch batch, DeviceVector x, DeviceVector gradient) {
            cpu.fill(gradient, 1);
            written[0] = gradient;
            return 1;
          }
        };
    TrainerOptions sgd = TrainerOptions.of(new Sgd(0), LearningRate.constant(1));
    try (DeviceTrainer trainer = new DeviceTrainer(cpu, model, DATA, 3, sgd)) {
      trainer.loadShared(Lease.unpooled(Float32Vector.allocate(n)));
      trainer.train(ORDER, () -> false);
      Lease push =
          trainer.finishRound(() -> {
            // Linux gives zeros for pages that it has taken back.
            assertThat(cpu.squaredNorm(written[0])).isLessThan(n / 100.0);
            return Lease.unpooled(Float32Vector.allocate(n));
          });
      assertThat(push.vector().squaredNorm()).isEqualTo(9.0 * n);
    }
  }

  @Test
  void tooLittleMemoryShouldBeOneMessageWithBothParts() {
    Allocations allocations = new Allocations(Devices.open("cpu"), 1000);
    Gpt gpt = new Gpt(allocations.device(), CONFIG, 3);
    assertThatThrownBy(() -> new DeviceTrainer(allocations.device(), gpt, DATA, 3, ADAM))
        .isInstanceOf(DeviceMemoryException.class)
        .hasMessageContaining(
            String.format(
                Locale.ROOT,
                "a trainer with parameters, gradient and moments of %s (%,d elements) and"
                    + " activations of %s for 36 tokens (%,d elements) needs ",
                CONFIG.layout(),
                4 * CONFIG.layout().length(),
                CONFIG,
                gpt.memory().elements()));
    // The model is closed when the trainer's constructor fails.
    assertThat(allocations.open()).isZero();
    assertThatThrownBy(() -> gpt.loss(DATA.batch(), new DeviceVector(0, 0)))
        .hasMessageContaining("the model is closed");
  }

  @Test
  void shouldReleaseEverythingWhenTheModelRefusesItsMemory() {
    Allocations allocations = new Allocations(Devices.open("cpu"), 1000);
    FailingModel model = new FailingModel(8);
    assertThatThrownBy(() -> new DeviceTrainer(allocations.device(), model, DATA, 3, ADAM))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("no");
    assertThat(allocations.purposes())
        .containsExactly(
            "a trainer with parameters, gradient and moments of Layout[1 tensors, 5 parameters]"
                + " (64 elements) and activations of Stubborn (8 elements)");
    assertThat(allocations.open()).isZero();
    assertThat(model.closed).isOne();
  }

  @Test
  void aModelThatManagesItsOwnMemoryShouldBeGivenNone() {
    Allocations allocations = new Allocations(Devices.open("cpu"), 1000);
    FailingModel model = new FailingModel(0);
    new DeviceTrainer(allocations.device(), model, DATA, 3, ADAM).close();
    assertThat(allocations.elements()).containsExactly(64L);
    assertThat(allocations.purposes().getFirst()).endsWith(" (64 elements)");
    assertThat(model.closed).isOne();
  }

  @Test
  void shouldRefuseAModelThatAsksForNegativeMemory() {
    Allocations allocations = new Allocations(Devices.open("cpu"), 1000);
    FailingModel model = new FailingModel(-1);
    assertThatThrownBy(() -> new DeviceTrainer(allocations.device(), model, DATA, 3, ADAM))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("FailingModel: memory of elements()=-1 (expected >= 0)");
    assertThat(model.closed).isOne();
  }
}
