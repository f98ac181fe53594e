package org.estafette.methods.model.modular;

import static java.lang.Float.NaN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.table.TableDataset;
import org.estafette.algorithm.table.TableSchema;
import org.estafette.algorithm.table.TableSchema.Column;
import org.estafette.algorithm.table.TableSchema.Modality;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.Coverage;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModularNetworkTest {
  private static final TableSchema SCHEMA =
      new TableSchema(
          List.of(
              Column.numeric("age", 0, 1),
              Column.categorical("smokes", List.of("no", "yes")),
              Column.numeric("weight", 0, 1)),
          List.of(new Modality("body", List.of(0, 2))),
          "risk",
          List.of("low", "medium", "high"));

  /** Site 0 has the last two rows, and so lacks the second column. */
  private static final RowTable TABLE =
      new RowTable(
          4,
          new float[] {
            0.5f, 1, 0, -1, NaN, 0, 1, NaN, NaN, NaN, NaN, NaN, 1.5f, NaN, NaN, NaN, -1, NaN, NaN, 2
          },
          new int[] {0, 2, 1, 1, 2},
          new int[] {1, 1, 1, 0, 0});

  private static final TableDataset DATA = TableDataset.ofSites(SCHEMA, TABLE, TABLE, 1);

  private final Device device = Devices.open("cpu");

  @AfterEach
  void close() {
    device.close();
  }

  private ModularNetwork network(String kind) {
    return new ModularNetwork(
        device,
        kind.equals("modn")
            ? ModularConfig.modn(SCHEMA, 3, 5)
            : new ModularConfig(SCHEMA, SCHEMA.modalities(), 3, 5, false, 0.7, 30),
        DATA);
  }

  private static Batch.Rows rows(int from, int to) {
    return new Batch.Rows(
        to - from,
        4,
        Arrays.copyOfRange(TABLE.features(), 4 * from, 4 * to),
        Arrays.copyOfRange(TABLE.labels(), from, to));
  }

  private static Float32Vector random(Layout layout) {
    Random random = new Random(3);
    Float32Vector x = Float32Vector.allocate(layout.length());
    for (TensorSpec tensor : layout.tensors()) {
      for (long i = 0; i < tensor.size(); i++) {
        x.set(tensor.offset() + i, 0.5 * random.nextGaussian());
      }
    }
    return x;
  }

  private static DeviceVector inPlace(Float32Vector vector) {
    return new DeviceVector(vector.address(), vector.length());
  }

  private static double[] numbers(Float32Vector vector) {
    return LongStream.range(0, vector.length()).mapToDouble(vector::get).toArray();
  }

  private static Float32Vector gradient(ModularNetwork network, Batch batch, Float32Vector x) {
    Float32Vector gradient = Float32Vector.allocate(x.length());
    gradient.fill(7);
    assertThat(network.lossAndGradient(batch, inPlace(x), inPlace(gradient)))
        .isEqualTo(network.loss(batch, inPlace(x)));
    return gradient;
  }

  @ParameterizedTest
  @ValueSource(strings = {"modn", "multimodn"})
  void theGradientShouldAgreeWithDifferences(String kind) {
    ModularNetwork network = network(kind);
    Float32Vector x = random(network.layout());
    Float32Vector gradient = gradient(network, rows(0, 5), x);
    double here = network.loss(rows(0, 5), inPlace(x));
    for (long i = 0; i < x.length(); i++) {
      double value = x.get(i);
      x.set(i, value + 1e-3);
      double above = network.loss(rows(0, 5), inPlace(x));
      x.set(i, value - 1e-3);
      double below = network.loss(rows(0, 5), inPlace(x));
      x.set(i, value);
      // Across the kink of a ReLU, only the difference on one side is the gradient.
      double kink = Math.abs(above + below - 2 * here) / 2e-3;
      assertThat(gradient.get(i))
          .as("at %d", i)
          .isCloseTo((above - below) / 2e-3, within(3e-4 + kink));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"modn", "multimodn"})
  void anEmptyRowShouldGetTheDecodedInitialState(String kind) {
    ModularNetwork network = network(kind);
    Layout layout = network.layout();
    Float32Vector x = random(layout);
    double[] odds = new double[3];
    for (int c = 0; c < 3; c++) {
      double logit = x.view(layout.get("decoder.bias")).get(c);
      for (int s = 0; s < 3; s++) {
        logit +=
            x.view(layout.get("state")).get(s)
                * x.view(layout.get("decoder.weight")).get(3L * s + c);
      }
      odds[c] = Math.exp(logit);
    }
    float[] predicted = new float[15];
    network.probabilities(rows(0, 5), inPlace(x), predicted);
    for (int c = 0; c < 3; c++) {
      assertThat((double) predicted[6 + c])
          .isCloseTo(odds[c] / Arrays.stream(odds).sum(), within(1e-6));
    }
    assertThat(network.score(rows(2, 3), inPlace(x)).loss())
        .isCloseTo(-Math.log(predicted[7]), within(1e-6));
  }

  @ParameterizedTest
  @ValueSource(strings = {"modn", "multimodn"})
  void aSkippedEncoderShouldGetAGradientOfExactlyZero(String kind) {
    ModularNetwork network = network(kind);
    Float32Vector gradient = gradient(network, rows(2, 5), random(network.layout()));
    for (TensorSpec tensor : network.layout().tensors()) {
      assertThat(gradient.view(tensor).squaredNorm() == 0)
          .as(tensor.name())
          .isEqualTo(tensor.name().startsWith("encoders.1."));
    }
  }

  @Test
  void aBatchShouldGiveTheMeanOfItsRows() {
    ModularNetwork network = network("multimodn");
    Float32Vector x = random(network.layout());
    Float32Vector mean = Float32Vector.allocate(x.length());
    for (int row = 0; row < 5; row++) {
      mean.axpy(0.2, gradient(network, rows(row, row + 1), x));
    }
    assertThat(numbers(gradient(network, rows(0, 5), x)))
        .containsExactly(numbers(mean), within(1e-6));
  }

  @Test
  void modnShouldTrainInManyOrdersAndPredictInOne() {
    ModularNetwork network = network("modn");
    Float32Vector x = random(network.layout());
    Batch.Rows same = Batch.Rows.of(50, 4);
    for (int row = 0; row < 50; row++) {
      System.arraycopy(TABLE.features(), 0, same.features(), 4 * row, 4);
    }
    assertThat(network.loss(same, inPlace(x)))
        .isNotCloseTo(network.loss(rows(0, 1), inPlace(x)), within(1e-4));
    assertThat(network.score(same, inPlace(x)).loss())
        .isCloseTo(network.score(rows(0, 1), inPlace(x)).loss(), within(1e-9));
  }

  @Test
  void neitherDecayNorMomentumShouldMoveTheEncoderOfAColumnThatTheSiteLacks() {
    ModularNetwork network = network("modn");
    Float32Vector x = random(network.layout());
    Float32Vector after = Float32Vector.allocate(x.length());
    TrainerOptions options =
        TrainerOptions.of(new AdamW(0.9, 0.99, 1e-8, 0.1, false), LearningRate.constant(0.01));
    try (DeviceTrainer trainer = new DeviceTrainer(device, network, DATA, 2, options)) {
      trainer.load(x);
      assertThat(trainer.train(new TrainOrder(3, 1, 0, 0, 1), () -> false).coverage())
          .isEqualTo(Coverage.ALL);
      trainer.load(x);
      TrainedRound round = trainer.train(new TrainOrder(3, 0, 0, 0, 1), () -> false);
      device.download(trainer.parameters(), after);
      for (TensorSpec tensor : network.layout().tensors()) {
        boolean lacking = tensor.name().startsWith("encoders.1.");
        assertThat(Arrays.equals(numbers(after.view(tensor)), numbers(x.view(tensor))))
            .as(tensor.name())
            .isEqualTo(lacking);
        assertThat(round.coverage().contains(tensor.offset())).isEqualTo(!lacking);
      }
    }
  }

  @Test
  void aNetworkPastTheLimitShouldBeRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ModularConfig.modn(SCHEMA, 4096, 4096))
        .withMessageContaining("use fewer columns");
  }
}
