package org.estafette.methods.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.train.EstimatedGradients;
import org.estafette.algorithm.train.GradientSource;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.Losses;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.testing.NoisyLosses;
import org.junit.jupiter.api.Test;

/** Optimizers where batches differ, gradients are clipped or a run diverges. */
class OptimizerStepsTest {
  private static InnerOptimizer.Step step(
      PortableOptimizer optimizer, Losses losses, Float64Vector x, Float64Vector gradient) {
    return optimizer.inFloat64(
        null,
        x,
        gradient,
        IntStream.range(0, optimizer.moments())
            .mapToObj(i -> (FlatVector) Float64Vector.zeros(x.length()))
            .toList(),
        losses);
  }

  @Test
  void deltaSgdShouldCompareTheGradientsOfAllBatchesOfAStep() {
    Float64Vector x = Float64Vector.of(1, -2);
    Float64Vector gradient = Float64Vector.of(1, -2);
    InnerOptimizer.Step step =
        step(new DeltaSgd(0.2, 0.2, 0.1, 0, false), new NoisyLosses(2, 100, 0), x, gradient);
    step.beginRound();
    step.apply(1, 1, 1);
    gradient.copyFrom(x);
    step.apply(1, 2, 1);
    assertThat(x.get(0))
        .as("a second rate of gamma / 2 for the curvature 1")
        .isCloseTo(0.8 * 0.9, within(1e-9));
  }

  @Test
  void everyGradientOfAWalkShouldBeClipped() {
    Float64Vector x = Float64Vector.of(0);
    Float64Vector gradient = Float64Vector.of(100);
    step(
            new EntropySgd(3, 0, 0, 1, 0, 1, (shard, n, i) -> 0),
            new NoisyLosses(1, 100, 0.5),
            x,
            gradient)
        .apply(1, 1, 0.005);
    // Batches 22 and 23 have opposite offsets.
    assertThat(x.get(0)).isCloseTo(-0.5, within(1e-9));
  }

  @Test
  void aStiffSpringShouldNotDestabilizeTheWalk() {
    ReferenceTrainer trainer =
        new ReferenceTrainer(
            1,
            (shard, step, x, gradient) -> {
              gradient.copyFrom(x);
              return x.squaredNorm() / 2;
            },
            step -> 0.1,
            new EntropySgd(5, 0.03, 1, 0.75, 0, 1, (shard, n, i) -> 0));
    trainer.load(Float64Vector.of(1));
    trainer.train(new TrainOrder(100, 0, 0, 0, 1), () -> false);
    Float64Vector delta = Float64Vector.zeros(1);
    trainer.pseudoGradient(delta);
    assertThat(delta.get(0)).as("from 1 to the minimum").isCloseTo(1, within(1e-3));
  }

  @Test
  void aDivergedGradientShouldNotBreakCoordinateClipping() {
    Float64Vector x = Float64Vector.of(1, 1, 1);
    Float64Vector gradient = Float64Vector.of(Double.NaN, Double.NaN, 1);
    step(new CoordinateClipping(0.1, 0, 0), new NoisyLosses(1, 0, 0), x, gradient).apply(0.5, 1, 1);
    assertThat(x.get(0)).isNaN();
    assertThat(x.get(2)).isEqualTo(0.5);
  }

  /** If it continues without waiting, the next round starts from there. */
  @Test
  void newtonsParametersShouldMatchItsPush() {
    Float64Vector x = Float64Vector.of(1, -2);
    Float64Vector gradient = Float64Vector.zeros(2);
    LocalNewton newton =
        new LocalNewton(false, LocalNewton.Search.LOCAL, 3, 1, LocalNewton.defaultGrid());
    step(newton, new NoisyLosses(1, 0, 0), x, gradient).exchange(new TrainOrder(4, 0, 0, 0, 1));
    assertThat(x.get(0)).isEqualTo(1 - gradient.get(0));
    assertThat(x.get(1)).isEqualTo(-2 - gradient.get(1));
    assertThat(gradient.squaredNorm()).isPositive();
  }

  /** Otherwise noise would not average out over the workers. */
  @Test
  void workersShouldDrawDifferentRandomNumbers() {
    InnerOptimizerProvider entropy = new EntropySgd.Provider();
    InnerOptimizerProvider savic = new Savic.Provider();
    differs(entropy.create(OptionValues.of(entropy.methodInfo().options(), Map.of("noise", 1.0))));
    differs(
        savic.create(OptionValues.of(savic.methodInfo().options(), Map.of("scaling", "oasis"))));
    GradientSource source = new ZerothOrder.Plain();
    differs(
        new EstimatedGradients(
            new Sgd(0),
            source
                .create(OptionValues.of(source.methodInfo().options(), Map.of("directions", 1)))
                .orElseThrow()));
  }

  private static void differs(InnerOptimizer optimizer) {
    assertThat(delta(optimizer, 0)).isNotEqualTo(delta(optimizer, 1));
    assertThat(delta(optimizer, 1)).isEqualTo(delta(optimizer, 1));
  }

  /** A worker's pseudo-gradient on the same function, (x₀ + x₁)²/2. */
  private static String delta(InnerOptimizer optimizer, int shard) {
    ReferenceTrainer trainer =
        new ReferenceTrainer(
            2,
            (unused, step, x, gradient) -> {
              gradient.fill(x.get(0) + x.get(1));
              return gradient.get(0) * gradient.get(0) / 2;
            },
            step -> 0.1,
            optimizer);
    trainer.load(Float64Vector.of(1, 2));
    trainer.train(new TrainOrder(3, shard, 0, 0, 1), () -> false);
    Float64Vector delta = Float64Vector.zeros(2);
    trainer.pseudoGradient(delta);
    return delta.get(0) + " " + delta.get(1);
  }
}
