package org.estafette.methods.train;

import com.google.auto.service.AutoService;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.InnerOptimizers;
import org.estafette.algorithm.train.Losses;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.algorithm.train.RoundStages;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.Elementwise;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.jspecify.annotations.Nullable;

/**
 * SAVIC (Chezhegov et al., arXiv 2406.00846): local SGD divided by a diagonal D that changes only
 * between rounds, x ← x − rate·g/max(α, |D|). With a statistic h of each round,
 *
 * <pre>
 * ADAM     D² ← βₜD² + (1 − βₜ)h², βₜ = (β − βᵗ⁺¹)/(1 − βᵗ⁺¹);   h = |g|
 * RMSPROP  D² ← βD² + (1 − β)h²;                               h = |g|
 * OASIS    D  ← βD + (1 − β)h;                                 h = z⊙(∇²f·z), z random signs
 * </pre>
 *
 * The first round has D = h. With a global diagonal the workers first exchange their statistics, so
 * that all of them use the same D, which costs a second vector each way. With a local one, each
 * keeps its own, which biases the mean if their data differ.
 *
 * @param family how D follows the statistic
 * @param beta β
 * @param alpha α, the smallest divisor
 * @param weightDecay coupled weight decay
 * @param batches number of batches over which the statistic is averaged
 * @param global whether all workers have the same D
 * @param signs z
 */
public record Savic(
    Family family,
    double beta,
    double alpha,
    double weightDecay,
    int batches,
    boolean global,
    Signs signs)
    implements PortableOptimizer {
  /** How the diagonal follows the statistic. */
  public enum Family {
    /** A running mean of squared gradients with bias correction. */
    ADAM,
    /** A running mean of squared gradients. */
    RMSPROP,
    /** A running mean of the Hessian's diagonal. */
    OASIS
  }

  /** Random signs for the Hessian's diagonal. */
  @FunctionalInterface
  public interface Signs {
    /** −1 or 1, determined by the shard and the number of its batch. */
    double of(int shard, long batch, long index);
  }

  private static final long KEY = CounterRandom.key("savic");
  private static final Signs RANDOM =
      (shard, batch, index) ->
          CounterRandom.bits(CounterRandom.key(KEY, shard, batch), index) < 0 ? -1 : 1;

  public Savic {
    InnerOptimizers.belowOne("beta", beta);
    InnerOptimizers.aboveZero("alpha", alpha);
    InnerOptimizers.atLeastZero("weightDecay", weightDecay);
    InnerOptimizers.aboveZero("batches", batches);
  }

  /** D, and for rounds of two exchanges the parameters at their start. */
  @Override
  public int moments() {
    return global ? 2 : 1;
  }

  @Override
  public int scratch() {
    return family == Family.OASIS ? 3 : 1;
  }

  @Override
  public boolean choosesGradients() {
    return true;
  }

  @Override
  public Step on(Vectors vectors) {
    return new Steps(vectors);
  }

  /** D after a round's statistic. */
  private void updateDiagonal(Elementwise each, FlatVector d, FlatVector h, long round) {
    double decay =
        family == Family.ADAM
            ? (beta - Math.pow(beta, round + 1)) / (1 - Math.pow(beta, round + 1))
            : round == 0 ? 0 : beta;
    boolean squares = family != Family.OASIS;
    each.apply(
        (values, from, count) -> {
          double[] diagonal = values[0];
          double[] statistic = values[1];
          for (int i = 0; i < count; i++) {
            diagonal[i] =
                squares
                    ? Math.sqrt(
                        decay * diagonal[i] * diagonal[i]
                            + (1 - decay) * statistic[i] * statistic[i])
                    : decay * diagonal[i] + (1 - decay) * statistic[i];
          }
        },
        1,
        d,
        h);
  }

  private final class Steps implements Step {
    private final Vectors v;
    private final Losses losses;
    private final FlatVector x;
    private final FlatVector gradient;
    private final FlatVector d;
    private final Elementwise each = new Elementwise(2);

    /** Number of updates of D; with a global diagonal, 1 once a round has begun. */
    private final double[] rounds = new double[1];

    Steps(Vectors vectors) {
      this.v = vectors;
      this.losses = vectors.losses();
      this.x = vectors.x();
      this.gradient = vectors.gradient();
      this.d = vectors.moments().getFirst();
    }

    @Override
    public double[] numbers() {
      return rounds;
    }

    @Override
    public void beginRound() {
      if (global) {
        return; // The workers have exchanged their statistics instead.
      }
      FlatVector h = v.scratch().getFirst();
      statistic(losses.batch(), batches, h);
      updateDiagonal(each, d, h, (long) rounds[0]++);
    }

    /**
     * Writes the mean of h over some batches; its sign does not matter for squares.
     *
     * @return the mean loss
     */
    private double statistic(long first, int count, FlatVector h) {
      h.fill(0);
      double loss = 0;
      double divisor = losses.divisor(first, count);
      for (int b = 0; b < count; b++) {
        double weight = losses.weight(first + b);
        loss += weight * losses.gradient(first + b, x, gradient) / divisor;
        if (family == Family.OASIS) {
          curvature(first + b);
        }
        h.axpy(weight / divisor, gradient);
      }
      return loss;
    }

    /** Turns the gradient at x into z⊙(∇²f·z), by the gradient at a small distance along z. */
    private void curvature(long batch) {
      FlatVector shifted = v.scratch().get(1);
      FlatVector shiftedGradient = v.scratch().get(2);
      int shard = losses.shard();
      shifted.copyFrom(x);
      each.apply(
          (values, from, count) -> {
            for (int i = 0; i < count; i++) {
              values[0][i] += InnerOptimizers.DIFFERENCE * signs.of(shard, batch, from + i);
            }
          },
          1,
          shifted);
      losses.gradient(batch, shifted, shiftedGradient);
      each.apply(
          (values, from, count) -> {
            for (int i = 0; i < count; i++) {
              values[0][i] =
                  signs.of(shard, batch, from + i)
                      * (values[1][i] - values[0][i])
                      / InnerOptimizers.DIFFERENCE;
            }
          },
          1,
          gradient,
          shiftedGradient);
    }

    @Override
    public void apply(double rate, long step, double gradientScale) {
      InnerOptimizers.scaleAndDecay(x, gradient, weightDecay, gradientScale);
      each.apply(
          (values, from, count) -> {
            for (int i = 0; i < count; i++) {
              values[0][i] /= Math.max(alpha, Math.abs(values[1][i]));
            }
          },
          1,
          gradient,
          d);
      x.axpy(-rate, gradient);
    }

    @Override
    public @Nullable TrainedRound exchange(TrainOrder order) {
      if (!global) {
        return null;
      }
      FlatVector start = v.moments().get(1);
      if (order.phase() == 0) {
        start.copyFrom(x);
        rounds[0] = 1;
        FlatVector h = v.scratch().getFirst();
        double loss = statistic(order.shardStep(), order.steps(), h);
        gradient.copyFrom(h);
        return new TrainedRound(order.steps(), 0, loss, loss, 0);
      }
      if (rounds[0] == 0) {
        // A reset has discarded the round's starting point, so no valid answer exists.
        return new TrainedRound(order.steps(), 0, Double.NaN, Double.NaN, 0);
      }
      d.copyFrom(x);
      x.copyFrom(start);
      return null;
    }
  }

  /** The global diagonal. */
  private final class Server implements RoundStages {
    private final FlatVector d;
    private final Elementwise each = new Elementwise(2);

    Server(long length, Precision precision) {
      this.d = precision.zeros(length);
    }

    @Override
    public int count() {
      return 2;
    }

    @Override
    public int steps(int phase, int localSteps) {
      return phase == 0 ? Math.min(batches, localSteps) : localSteps;
    }

    @Override
    public FlatVector broadcast(int phase) {
      return d;
    }

    @Override
    public FlatVector reduce(int phase, long round, FlatVector parameters, FlatVector mean) {
      if (phase == 0) {
        updateDiagonal(each, d, mean, round);
      }
      return mean;
    }

    @Override
    public SequencedMap<String, FlatVector> vectors() {
      return new LinkedHashMap<>(Map.of("scaling", d));
    }
  }

  /** The server's side of a global diagonal. */
  public RoundStages server(long length, Precision precision) {
    return new Server(length, precision);
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    private static final Option<Family> FAMILY =
        Option.choice(
            "scaling",
            Family.ADAM,
            "How gradients are scaled: \"adam\", \"rmsprop\" or \"oasis\".");
    private static final Option<Double> BETA = AdamW.Provider.BETA2.withDefault(0.999);
    private static final Option<Double> ALPHA =
        Option.number("least-scale", 1e-3, Range.above(0), "Smallest divisor of a gradient.");
    private static final Option<Double> DECAY = WEIGHT_DECAY.withDefault(0.0);
    private static final Option<Integer> BATCHES =
        Option.integer(
            "scaling-batches", 4, Range.atLeast(1), "Batches that a new scaling is measured on.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "savic",
          "Steps scaled by statistics that change only between rounds.",
          FAMILY,
          InnerOptimizers.GLOBAL,
          BETA,
          ALPHA,
          DECAY,
          BATCHES);
    }

    @Override
    public Savic create(OptionValues options) {
      return new Savic(
          options.get(FAMILY),
          options.get(BETA),
          options.get(ALPHA),
          options.get(DECAY),
          options.get(BATCHES),
          options.get(InnerOptimizers.GLOBAL),
          RANDOM);
    }

    @Override
    public Optional<RoundStages> stages(OptionValues options, long length, Precision precision) {
      return options.get(InnerOptimizers.GLOBAL)
          ? Optional.of(create(options).server(length, precision))
          : Optional.empty();
    }
  }
}
