package org.estafette.methods.train;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.GradientSource;
import org.estafette.algorithm.train.InnerOptimizers;
import org.estafette.algorithm.train.Losses;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.memory.Elementwise;
import org.estafette.memory.FlatVector;

/**
 * Gradients from losses alone, for models that have none, with reduced variance (Huang et al.,
 * arXiv 1902.06158). The loss is the mean over the first n batches of a shard; ĝᵢ estimates the
 * gradient of batch i.
 *
 * <pre>
 * PLAIN  v = ĝᵢ(x)
 * SVRG   v = ĝᵢ(x) − ĝᵢ(x̃) + mean ĝ(x̃);  x̃ ← x once every m steps
 * SAGA   v = ĝᵢ(x) − Tᵢ + mean T;          Tᵢ ← ĝᵢ(x)
 * </pre>
 *
 * @param reduction of the variance
 * @param components n; SAGA keeps n vectors
 * @param period m
 * @param directions random directions whose mean is an estimate; 0 for all coordinates, which is
 *     exact for quadratics and costs two losses per parameter
 * @param smoothing μ, the distance at which losses are compared
 * @param choice i, for the shard's n-th step from 0 on
 */
public record ZerothOrder(
    Reduction reduction,
    int components,
    int period,
    int directions,
    double smoothing,
    Choice choice)
    implements PortableOptimizer {
  /** How the variance is reduced. */
  public enum Reduction {
    PLAIN,
    /** Using the estimates at a snapshot. */
    SVRG,
    /** Using the latest estimate of each batch. */
    SAGA
  }

  /** Which batch a step uses. */
  @FunctionalInterface
  public interface Choice {
    /** A component, for a step counted from 0. */
    long of(long step, int components);
  }

  private static final long KEY = CounterRandom.key("zeroth-order");
  private static final Choice RANDOM =
      (step, components) -> CounterRandom.below(KEY, step, components);

  public ZerothOrder {
    InnerOptimizers.aboveZero("components", components);
    InnerOptimizers.aboveZero("epoch", period);
    InnerOptimizers.atLeastZero("directions", directions);
    InnerOptimizers.aboveZero("smoothing", smoothing);
  }

  /** SVRG: x̃ and its mean; SAGA: the table and its mean. */
  @Override
  public int moments() {
    return switch (reduction) {
      case PLAIN -> 0;
      case SVRG -> 2;
      case SAGA -> components + 1;
    };
  }

  @Override
  public int scratch() {
    return 3;
  }

  @Override
  public Step on(Vectors vectors) {
    return new Estimates(vectors);
  }

  private final class Estimates implements Step {
    private final Vectors vectors;
    private final Losses losses;
    private final FlatVector x;
    private final FlatVector gradient;
    private final List<FlatVector> kept;
    private final FlatVector mean;
    private final FlatVector one;
    private final FlatVector shifted;
    private final FlatVector direction;
    private final Elementwise each = new Elementwise(1);

    /** The step of the latest estimate. A step can have several batches. */
    private long latest;

    Estimates(Vectors v) {
      this.vectors = v;
      this.losses = v.losses();
      this.x = v.x();
      this.gradient = v.gradient();
      this.kept = v.moments();
      this.mean = kept.isEmpty() ? gradient : kept.getLast();
      this.one = v.scratch().get(0);
      this.shifted = v.scratch().get(1);
      this.direction = v.scratch().get(2);
    }

    @Override
    public void beginRound() {
      latest = 0;
    }

    @Override
    public boolean estimates() {
      return true;
    }

    @Override
    public void apply(double rate, long step, double gradientScale) {
      throw new IllegalStateException("apply() on a gradient source (expected lossAndGradient())");
    }

    @Override
    public double lossAndGradient(long step) {
      long n = losses.batch();
      long i = choice.of(n, components);
      boolean begins = step != latest;
      latest = step;
      switch (reduction) {
        case PLAIN -> estimate(i, x, gradient, n);
        case SVRG -> svrg(i, n, begins && (step - 1) % period == 0);
        case SAGA -> saga((int) i, n, begins && step == 1);
      }
      return losses.loss(i, x);
    }

    private void svrg(long i, long n, boolean refresh) {
      FlatVector snapshot = kept.getFirst();
      if (refresh) {
        snapshot.copyFrom(x);
        mean.fill(0);
        for (int j = 0; j < components; j++) {
          estimate(j, snapshot, one, n);
          mean.axpy(1.0 / components, one);
        }
      }
      estimate(i, x, gradient, n);
      // The same directions as at x, so that the errors of the two estimates cancel.
      estimate(i, snapshot, one, n);
      gradient.axpy(-1, one);
      gradient.axpy(1, mean);
    }

    private void saga(int i, long n, boolean first) {
      if (first) {
        mean.fill(0);
        for (int j = 0; j < components; j++) {
          estimate(j, x, kept.get(j), n);
          mean.axpy(1.0 / components, kept.get(j));
        }
      }
      FlatVector former = kept.get(i);
      estimate(i, x, one, n);
      gradient.difference(one, former);
      gradient.axpy(1, mean);
      mean.axpy(-1.0 / components, former);
      mean.axpy(1.0 / components, one);
      former.copyFrom(one);
    }

    /**
     * Estimates a batch's gradient.
     *
     * @param n seeds the random directions
     */
    private void estimate(long batch, FlatVector at, FlatVector into, long n) {
      if (directions == 0) {
        coordinates(batch, at, into);
      } else {
        randomly(batch, at, into, n);
      }
    }

    /** Σⱼ (f(x + μeⱼ) − f(x − μeⱼ))/2μ · eⱼ. */
    private void coordinates(long batch, FlatVector at, FlatVector into) {
      shifted.copyFrom(at);
      for (long j = 0; j < at.length(); j++) {
        double here = at.get(j);
        shifted.set(j, here + smoothing);
        double above = losses.loss(batch, shifted);
        shifted.set(j, here - smoothing);
        double below = losses.loss(batch, shifted);
        shifted.set(j, here);
        into.set(j, (above - below) / (2 * smoothing));
      }
    }

    /** The mean of (f(x + μu) − f(x))/μ · u over normal directions u. */
    private void randomly(long batch, FlatVector at, FlatVector into, long n) {
      double here = losses.loss(batch, at);
      into.fill(0);
      for (int d = 0; d < directions; d++) {
        long key = CounterRandom.key(KEY, losses.shard(), n, d);
        each.apply(
            (values, from, count) -> {
              for (int i = 0; i < count; i++) {
                values[0][i] = CounterRandom.gaussian(key, from + i);
              }
            },
            1,
            direction);
        vectors.clearPadding(direction);
        shifted.copyFrom(at);
        shifted.axpy(smoothing, direction);
        double slope = (losses.loss(batch, shifted) - here) / smoothing;
        into.axpy(slope / directions, direction);
      }
    }
  }

  private static final Option<Integer> COMPONENTS =
      Option.integer(
          "components",
          16,
          Range.within(1, 100_000),
          "Batches of a shard that are trained on, over and over.");
  private static final Option<Integer> DIRECTIONS =
      Option.integer(
          "directions",
          8,
          Range.atLeast(0),
          "Random directions of an estimate; 0: all coordinates, exact but expensive.");
  private static final Option<Double> SMOOTHING =
      Option.number(
          "smoothing",
          0.01,
          Range.above(0),
          "Distance at which losses are compared; float32 needs about 0.01.");

  private static Optional<PortableOptimizer> create(
      Reduction reduction, int period, OptionValues options) {
    return Optional.of(
        new ZerothOrder(
            reduction,
            options.get(COMPONENTS),
            period,
            options.get(DIRECTIONS),
            options.get(SMOOTHING),
            RANDOM));
  }

  @AutoService(GradientSource.class)
  public static final class Plain implements GradientSource {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "zo-sgd", "Estimated from losses alone.", COMPONENTS, DIRECTIONS, SMOOTHING);
    }

    @Override
    public Optional<PortableOptimizer> create(OptionValues options) {
      return ZerothOrder.create(Reduction.PLAIN, 1, options);
    }
  }

  @AutoService(GradientSource.class)
  public static final class Svrg implements GradientSource {
    private static final Option<Integer> PERIOD =
        Option.integer("epoch", 16, Range.atLeast(1), "Steps between two snapshots.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "zo-svrg",
          "Estimated from losses, with snapshots to reduce variance.",
          COMPONENTS,
          DIRECTIONS,
          SMOOTHING,
          PERIOD);
    }

    @Override
    public Optional<PortableOptimizer> create(OptionValues options) {
      return ZerothOrder.create(Reduction.SVRG, options.get(PERIOD), options);
    }
  }

  @AutoService(GradientSource.class)
  public static final class Saga implements GradientSource {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "zo-saga",
          "Estimated from losses, with a vector per batch to reduce variance.",
          COMPONENTS,
          DIRECTIONS,
          SMOOTHING);
    }

    @Override
    public Optional<PortableOptimizer> create(OptionValues options) {
      return ZerothOrder.create(Reduction.SAGA, 1, options);
    }
  }
}
