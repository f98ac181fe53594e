package org.estafette.methods.train;

import com.google.auto.service.AutoService;
import java.util.Arrays;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.InnerOptimizers;
import org.estafette.algorithm.train.Momentum;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.memory.FlatVector;

/**
 * Learning rates for each layer l, for large batches: LARS (You et al., arXiv 1708.03888), and
 * CLARS (Huo et al., arXiv 2002.01576), whose rates stay small while the gradients of a batch's
 * parts disagree, as at the start of training.
 *
 * <pre>
 * LARS   rateₗ = rate·‖xₗ‖/‖gₗ‖;  CLARS  rateₗ = rate·‖xₗ‖/meanᵢ‖gᵢₗ‖
 * m ← momentum·m + rateₗ(g + weightDecay·x);  x ← x − m
 * </pre>
 *
 * @param parts batches that make one large batch; 1 for LARS. With {@code model.batch = 1} the
 *     parts are samples, as published
 * @param momentum in [0, 1)
 * @param weightDecay coupled weight decay
 */
public record Lars(int parts, double momentum, double weightDecay) implements PortableOptimizer {
  public Lars {
    InnerOptimizers.aboveZero("parts", parts);
    InnerOptimizers.belowOne("momentum", momentum);
    InnerOptimizers.atLeastZero("weightDecay", weightDecay);
  }

  @Override
  public int moments() {
    return 1;
  }

  @Override
  public int scratch() {
    return parts > 1 ? 1 : 0;
  }

  @Override
  public boolean choosesGradients() {
    return parts > 1;
  }

  @Override
  public Step on(Vectors v) {
    LayerNorms layers = new LayerNorms(v.layout());
    FlatVector m = v.moments().getFirst();
    double[] lengths = new double[layers.count()];
    // These are the norms of the gradient, or their mean over the parts.
    double[] norms = new double[layers.count()];
    return new Step() {
      @Override
      public boolean estimates() {
        return parts > 1;
      }

      /** The mean gradient of the parts. */
      @Override
      public double lossAndGradient(long step) {
        FlatVector one = v.scratch().getFirst();
        v.gradient().fill(0);
        Arrays.fill(norms, 0);
        double loss = 0;
        for (int i = 0; i < parts; i++) {
          loss += v.losses().gradient(v.losses().batch() * parts + i, v.x(), one) / parts;
          layers.add(1.0 / parts, one, norms);
          v.gradient().axpy(1.0 / parts, one);
        }
        return loss;
      }

      @Override
      public void apply(double rate, long step, double gradientScale) {
        if (parts == 1) {
          Arrays.fill(norms, 0);
          layers.add(1, v.gradient(), norms);
        }
        Arrays.fill(lengths, 0);
        layers.add(1, v.x(), lengths);
        for (int l = 0; l < layers.count(); l++) {
          double ofLayer = rate * layers.ratio(l, lengths, norms);
          layers.apply(
              l,
              2,
              (values, from, count) -> {
                double[] x = values[0];
                double[] mean = values[1];
                for (int i = 0; i < count; i++) {
                  mean[i] = momentum * mean[i] + ofLayer * (values[2][i] + weightDecay * x[i]);
                  x[i] -= mean[i];
                }
              },
              v.x(),
              m,
              v.gradient());
        }
      }
    };
  }

  private static final Option<Double> DECAY = InnerOptimizerProvider.WEIGHT_DECAY.withDefault(1e-4);

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "lars", "Momentum with a learning rate for each layer.", Momentum.DECAY, DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new Lars(1, options.get(Momentum.DECAY), options.get(DECAY));
    }
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class ClarsProvider implements InnerOptimizerProvider {
    private static final Option<Integer> PARTS =
        Option.integer(
                "parts",
                8,
                Range.within(2, 100_000),
                "Batches that make the large batch of one step.")
            .in(Scope.RUN);

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "clars", "LARS that needs no warm-up, for large batches.", PARTS, Momentum.DECAY, DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new Lars(options.get(PARTS), options.get(Momentum.DECAY), options.get(DECAY));
    }
  }
}
