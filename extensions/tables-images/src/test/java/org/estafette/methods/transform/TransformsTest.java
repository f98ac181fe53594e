package org.estafette.methods.transform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.image.ImageTask;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Quadratic;
import org.estafette.algorithm.model.QuadraticTerm;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.methods.data.KnownFlow;
import org.estafette.methods.data.WarpedTask;
import org.estafette.methods.flow.Flow;
import org.estafette.methods.flow.FlowLayer;
import org.estafette.methods.flow.Scaling;
import org.estafette.methods.transform.LatentPerturbation.Plan;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What WAFL and the latent perturbations do to the batch of a real model. */
class TransformsTest {
  private static final int ROWS = 16;
  private static final int WIDTH = 32;

  private final Device device = Devices.open("cpu");
  private final KnownFlow data = new WarpedTask(40, 1).dataset(1, new Partition.Iid(), 1);
  private final Mlp model =
      new Mlp(device, MlpConfig.of(MlpConfig.Activation.TANH, WIDTH, 8, 2), ROWS);
  private final DeviceValidator holder = new DeviceValidator(device, model, data, ROWS);
  private final Float32Vector parameters = Float32Vector.allocate(model.layout().length());
  private final Batch.Rows clean = changed(DataTransform.NONE, 0);

  @BeforeEach
  void initialize() {
    model.initialize(parameters, 1);
    holder.load(parameters);
  }

  @AfterEach
  void close() {
    holder.close();
  }

  private Batch.Rows changed(DataTransform transform, long key) {
    Batch.Rows rows = Batch.Rows.of(ROWS, WIDTH);
    data.fill(rows, 0, 0);
    if (!transform.equals(DataTransform.NONE)) {
      transform.apply(rows, key, model, holder.parameters());
    }
    return rows;
  }

  /** The norm of each row's move in the latent space. */
  private double[] moves(Batch.Rows rows, Ball ball) {
    FlowLayer.Pass flow = data.flow().newPass();
    double[] norms = new double[ROWS];
    for (int r = 0; r < ROWS; r++) {
      int from = r * WIDTH;
      double[] move =
          IntStream.range(from, from + WIDTH)
              .mapToDouble(i -> rows.features()[i] - clean.features()[i])
              .toArray();
      flow.encode(move); // This flow is linear.
      norms[r] =
          ball == Ball.L2
              ? Math.sqrt(Arrays.stream(move).map(v -> v * v).sum())
              : Arrays.stream(move).map(Math::abs).max().orElseThrow();
    }
    return norms;
  }

  @Test
  void waflShouldEndWhereThePenaltyBalancesTheGradient() {
    Batch.Rows worst = changed(new Wafl(5, 10, 50, 0), 0);
    float[] gradient = new float[ROWS * WIDTH];
    model.inputGradient(worst, holder.parameters(), gradient);
    for (int i = 0; i < gradient.length; i++) {
      assertThat(5 * (worst.features()[i] - clean.features()[i]))
          .isCloseTo(gradient[i], within(1e-4f));
    }
    assertThat(worst.labels()).isEqualTo(clean.labels());
    assertThat(model.loss(worst, holder.parameters()))
        .isGreaterThan(model.loss(clean, holder.parameters()) + 0.01);
  }

  @Test
  void waflShouldLeaveTheBatchAloneAsGammaGrowsWithoutBound() {
    assertThat(changed(new Wafl(1e30, 10, 10, Wafl.TOLERANCE), 0).features())
        .isEqualTo(clean.features());
  }

  @ParameterizedTest
  @EnumSource(Ball.class)
  void noiseShouldMoveEachRowByEpsilonAndFollowFromTheKey(Ball ball) {
    DataTransform noise = new LatentPerturbation(data, data.flow(), Plan.random(ball, 0.5));
    Batch.Rows rows = changed(noise, 1);
    for (double norm : moves(rows, ball)) {
      assertThat(norm).isCloseTo(0.5, within(1e-4));
    }
    assertThat(changed(noise, 2).features()).isNotEqualTo(rows.features());
    assertThat(changed(noise, 1).features()).isEqualTo(rows.features());
  }

  @ParameterizedTest
  @EnumSource(Ball.class)
  void theAdversaryShouldRaiseTheLossOfThePredictionAndKeepTheLabel(Ball ball) {
    DataTransform adversary =
        new LatentPerturbation(data, data.flow(), new Plan(ball, 0.2, 5, 0.1));
    Batch.Rows rows = changed(adversary, 1);
    assertThat(rows.labels()).isEqualTo(clean.labels());
    assertThat(Arrays.stream(moves(rows, ball))).allMatch(norm -> norm < 0.2001);
    int[] predicted = new int[ROWS];
    model.predict(clean, holder.parameters(), predicted);
    assertThat(predicted).isNotEqualTo(clean.labels());
    for (int r = 0; r < ROWS; r++) {
      assertThat(loss(rows, r, predicted[r])).isGreaterThan(loss(clean, r, predicted[r]));
    }
  }

  private double loss(Batch.Rows rows, int row, int label) {
    float[] features = Arrays.copyOfRange(rows.features(), row * WIDTH, (row + 1) * WIDTH);
    return model.loss(new Batch.Rows(1, WIDTH, features, new int[] {label}), holder.parameters());
  }

  @ParameterizedTest
  @EnumSource(Ball.class)
  void aGradientOfZeroShouldNotSpoilARow(Ball ball) {
    parameters.fill(0);
    holder.load(parameters);
    Batch.Rows rows =
        changed(new LatentPerturbation(data, data.flow(), new Plan(ball, 1, 3, 0.5)), 1);
    assertThat(Arrays.stream(moves(rows, ball))).allMatch(norm -> norm < 1.001);
  }

  @Test
  void imagesShouldStayInTheRangeOfTheirPixels() {
    Dataset images = new ImageTask(8, 3, 2, 0.1, 4, 4, 1).dataset(1, new Partition.Iid(), 1);
    Batch.Rows rows = (Batch.Rows) images.newBatch(4);
    images.fill(rows, 0, 0);
    double[] ones = new double[rows.width()];
    Arrays.fill(ones, 1);
    Flow identity = new Flow(List.of(new Scaling(ones, new double[ones.length])));
    new LatentPerturbation(images, identity, Plan.random(Ball.LINF, 10))
        .apply(rows, 1, model, holder.parameters());
    var values =
        IntStream.range(0, 4 * rows.width())
            .mapToDouble(i -> rows.features()[i])
            .summaryStatistics();
    assertThat(List.of(values.getMin(), values.getMax())).containsExactly(-2.0, 2.0);
  }

  @Test
  void onlyTheSearchesShouldNeedGradientsOfTheInputs() {
    Model other =
        new Quadratic(device, List.of(new QuadraticTerm(new float[][] {{1}}, new float[1])));
    new LatentPerturbation(data, data.flow(), Plan.random(Ball.L2, 1)).check(other);
    DataTransform adversary = new LatentPerturbation(data, data.flow(), new Plan(Ball.L2, 1, 3, 1));
    for (DataTransform search : List.of(adversary, new Wafl(1, 1, 1, 0))) {
      assertThatThrownBy(() -> search.check(other))
          .hasMessageContaining("no gradients with respect to its inputs");
    }
  }
}
