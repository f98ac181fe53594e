package org.estafette.methods.train;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.InnerOptimizers;
import org.estafette.algorithm.train.Losses;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.memory.FlatVector;

/**
 * Δ-SGD (Kim et al., arXiv 2306.11201): each worker finds its own learning rate, from how fast its
 * gradient changes.
 *
 * <pre>
 * ηₖ = min(γ‖xₖ − xₖ₋₁‖ / (2‖gₖ − gₖ₋₁‖), √(1 + δθₖ₋₁)·ηₖ₋₁);  θₖ = ηₖ/ηₖ₋₁;  x ← x − ηₖgₖ
 * </pre>
 *
 * <p>Both gradients use the current step's data, so a step costs two. Each round restarts with η₀
 * and θ = 1. {@code inner.rate} is not used.
 *
 * @param first η₀
 * @param gamma γ
 * @param delta δ
 * @param weightDecay coupled weight decay
 * @param asInCode whether to follow the authors' code instead of the paper: the rate already grows
 *     in the first step, and each later rate is larger by 1e-8
 */
public record DeltaSgd(
    double first, double gamma, double delta, double weightDecay, boolean asInCode)
    implements PortableOptimizer {
  private static final double CODE_EPSILON = 1e-8;

  public DeltaSgd {
    InnerOptimizers.aboveZero("first", first);
    InnerOptimizers.aboveZero("gamma", gamma);
    InnerOptimizers.atLeastZero("delta", delta);
    InnerOptimizers.atLeastZero("weightDecay", weightDecay);
  }

  @Override
  public int moments() {
    return 0;
  }

  @Override
  public int scratch() {
    return 3;
  }

  @Override
  public boolean choosesGradients() {
    return true;
  }

  @Override
  public Step on(Vectors vectors) {
    return new Steps(vectors);
  }

  private final class Steps implements Step {
    private final Losses losses;
    private final FlatVector x;
    private final FlatVector gradient;

    /** The parameters before the latest step, then the change since. */
    private final FlatVector before;

    private final FlatVector previousGradient;
    private final FlatVector batchGradient;
    private boolean firstStep = true;
    private double rate;
    private double growth;

    Steps(Vectors v) {
      this.losses = v.losses();
      this.x = v.x();
      this.gradient = v.gradient();
      this.before = v.scratch().get(0);
      this.previousGradient = v.scratch().get(1);
      this.batchGradient = v.scratch().get(2);
    }

    @Override
    public void beginRound() {
      firstStep = true;
      rate = first;
      growth = 1;
    }

    @Override
    public void apply(double unused, long step, double gradientScale) {
      if (!firstStep) {
        updateRate(smooth());
      } else if (asInCode) {
        updateRate(Double.POSITIVE_INFINITY);
      }
      firstStep = false;
      before.copyFrom(x);
      InnerOptimizers.scaleAndDecay(x, gradient, weightDecay, gradientScale);
      x.axpy(-rate, gradient);
    }

    private void updateRate(double smooth) {
      double next = Math.min(smooth, Math.sqrt(1 + delta * growth) * rate);
      if (asInCode && !firstStep) {
        next += CODE_EPSILON;
      }
      growth = next / rate;
      rate = next;
    }

    /** The rate that the smoothness along the latest step allows. */
    private double smooth() {
      losses.gradient(losses.batch(), before, previousGradient);
      int batches = losses.batches();
      if (batches > 1) {
        previousGradient.scale(losses.weight(losses.batch()));
        for (int b = 1; b < batches; b++) {
          losses.gradient(losses.batch() - b, before, batchGradient);
          previousGradient.axpy(losses.weight(losses.batch() - b), batchGradient);
        }
        previousGradient.scale(1 / losses.divisor(losses.batch() - batches + 1, batches));
      }
      previousGradient.axpy(-1, gradient);
      before.axpy(-1, x);
      double change = Math.sqrt(previousGradient.squaredNorm());
      return change == 0
          ? Double.POSITIVE_INFINITY
          : gamma * Math.sqrt(before.squaredNorm()) / (2 * change);
    }
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    private static final Option<Double> FIRST =
        Option.number("first-rate", 0.2, Range.above(0), "Learning rate of a round's first step.");
    private static final Option<Double> GAMMA =
        Option.number(
            "gamma", 2, Range.above(0), "How far a step may go where the gradient changes fast.");
    private static final Option<Double> DELTA =
        Option.number("delta", 0.1, Range.atLeast(0), "How fast the learning rate may grow.");
    private static final Option<Double> DECAY = WEIGHT_DECAY.withDefault(0.0);

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "delta-sgd",
          "SGD that finds each worker's learning rate; does not use rate.",
          FIRST,
          GAMMA,
          DELTA,
          DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new DeltaSgd(
          options.get(FIRST), options.get(GAMMA), options.get(DELTA), options.get(DECAY), false);
    }
  }
}
