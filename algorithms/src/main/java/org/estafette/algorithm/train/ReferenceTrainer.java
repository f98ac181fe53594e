package org.estafette.algorithm.train;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleUnaryOperator;
import org.estafette.device.PendingCopy;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.notice.Texts;

/**
 * Takes local steps in float64 on a given function, with any inner optimizer: for small tasks with
 * exactly reproducible numbers.
 */
public final class ReferenceTrainer implements LocalTrainer {
  /** A differentiable function of the parameters. */
  @FunctionalInterface
  public interface Objective {
    /**
     * Returns the loss at {@code x} and writes its gradient to {@code gradient}.
     *
     * @param shard whose function it is
     * @param step steps taken on that shard before
     */
    double lossAndGradient(int shard, long step, Float64Vector x, Float64Vector gradient);
  }

  private final Objective objective;
  private final DoubleUnaryOperator rate;
  private final Float64Vector start;
  private final Float64Vector x;
  private final Float64Vector newBase;
  private final Float64Vector gradient;
  private final List<FlatVector> moments = new ArrayList<>();
  private final InnerOptimizer.Step step;
  private long optimizerStep;
  private int shard;
  private long batch;

  /** Whether the gradient holds the answer to an exchange. */
  private boolean answered;

  /**
   * Plain gradient descent: a trainer for {@code dimension} parameters whose learning rate is a
   * function of the schedule step.
   */
  public ReferenceTrainer(int dimension, Objective objective, DoubleUnaryOperator rate) {
    this(dimension, objective, rate, new Sgd(0));
  }

  /**
   * A trainer for {@code dimension} parameters. If the optimizer has a weight decay, it applies to
   * all of them, since there are no tensors to tell apart.
   */
  public ReferenceTrainer(
      int dimension, Objective objective, DoubleUnaryOperator rate, InnerOptimizer optimizer) {
    this.objective = objective;
    this.rate = rate;
    this.start = Float64Vector.zeros(dimension);
    this.x = Float64Vector.zeros(dimension);
    this.newBase = Float64Vector.zeros(dimension);
    this.gradient = Float64Vector.zeros(dimension);
    for (int i = 0; i < optimizer.moments(); i++) {
      moments.add(Float64Vector.zeros(dimension));
    }
    this.step = optimizer.inFloat64(null, x, gradient, moments, new ShardLosses());
  }

  private final class ShardLosses implements Losses {
    private final Float64Vector unused = Float64Vector.zeros(x.length());

    @Override
    public long batch() {
      return batch;
    }

    @Override
    public int shard() {
      return shard;
    }

    @Override
    public double gradient(long number, FlatVector at, FlatVector into) {
      return objective.lossAndGradient(shard, number, (Float64Vector) at, (Float64Vector) into);
    }

    @Override
    public double loss(long number, FlatVector at) {
      return gradient(number, at, unused);
    }
  }

  @Override
  public long dimension() {
    return x.length();
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT64;
  }

  @Override
  public void load(FlatVector parameters) {
    start.copyFrom(parameters);
    x.copyFrom(parameters);
  }

  @Override
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    double sum = 0;
    double last = Double.NaN;
    int taken = 0;
    double rates = 0;
    shard = order.shard();
    batch = order.shardStep();
    TrainedRound exchanged = step.exchange(order);
    answered = exchanged != null;
    if (exchanged != null) {
      return exchanged;
    }
    if (order.phase() > 0) {
      startOverlap();
    }
    step.beginRound();
    while (taken < order.steps() && !interrupted.getAsBoolean()) {
      batch = order.shardStep() + taken;
      last =
          step.estimates()
              ? step.lossAndGradient(optimizerStep + 1)
              : objective.lossAndGradient(shard, batch, x, gradient);
      double now = rate.applyAsDouble(order.scheduleStep(taken));
      step.apply(now, ++optimizerStep, 1);
      rates += now;
      sum += last;
      taken++;
    }
    step.endRound();
    if (!Double.isFinite(sum)
        || !x.isFinite()
        || !moments.stream().allMatch(FlatVector::isFinite)) {
      // NaN in the moments would corrupt all later rounds.
      moments.forEach(m -> m.fill(0));
      Arrays.fill(step.numbers(), 0);
      optimizerStep = 0;
    }
    return new TrainedRound(taken, taken, sum / taken, last, rates);
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    if (answered) {
      into.copyFrom(gradient);
    } else {
      into.difference(start, x);
    }
  }

  @Override
  public void startOverlap() {
    start.copyFrom(x);
  }

  @Override
  public PendingCopy startBaseUpload(FlatVector parameters) {
    newBase.copyFrom(parameters);
    return PendingCopy.DONE;
  }

  @Override
  public void endOverlap() {
    start.difference(newBase, start);
    x.axpy(1, start);
    start.copyFrom(newBase);
  }

  @Override
  public TrainerState state() {
    return TrainerState.of(optimizerStep, moments, step);
  }

  @Override
  public void restore(TrainerState state) {
    if (state.moments().size() != moments.size()) {
      throw new IllegalArgumentException(
          Texts.format(
              "state with %d moments (expected %d for this optimizer)",
              state.moments().size(), moments.size()));
    }
    for (int i = 0; i < moments.size(); i++) {
      moments.get(i).copyFrom(state.moments().get(i));
    }
    state.restoreNumbers(step);
    optimizerStep = state.optimizerStep();
  }

  @Override
  public void close() {}
}
