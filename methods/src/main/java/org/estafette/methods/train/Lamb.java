package org.estafette.methods.train;

import com.google.auto.service.AutoService;
import java.util.Arrays;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.InnerOptimizers;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.algorithm.train.StepScale;
import org.estafette.kernel.AdamStep;
import org.estafette.memory.FlatVector;

/**
 * LAMB (You et al., arXiv 1904.00962): Adam's steps, scaled in each layer to the norm of its
 * parameters.
 *
 * <pre>u = m̂/(√v̂ + ε) + weightDecay·x;  xₗ ← xₗ − rate·uₗ·‖xₗ‖/‖uₗ‖</pre>
 *
 * @param beta1 β₁ in [0, 1)
 * @param beta2 β₂ in [0, 1)
 * @param epsilon ε > 0
 */
public record Lamb(double beta1, double beta2, double epsilon, double weightDecay)
    implements PortableOptimizer {
  public Lamb {
    InnerOptimizers.belowOne("beta1", beta1);
    InnerOptimizers.belowOne("beta2", beta2);
    InnerOptimizers.aboveZero("epsilon", epsilon);
    InnerOptimizers.atLeastZero("weightDecay", weightDecay);
  }

  @Override
  public int moments() {
    return 2;
  }

  @Override
  public StepScale stepScale() {
    return StepScale.PROPORTIONAL;
  }

  @Override
  public int scratch() {
    return 1;
  }

  @Override
  public Step on(Vectors v) {
    LayerNorms layers = new LayerNorms(v.layout());
    double[] lengths = new double[layers.count()];
    double[] norms = new double[layers.count()];
    FlatVector update = v.scratch().getFirst();
    FlatVector m = v.moments().get(0);
    FlatVector second = v.moments().get(1);
    return (rate, step, scale) -> {
      // A negated step of rate 1 from 0 is Adam's direction.
      update.fill(0);
      update.adamStep(
          m, second, v.gradient(), new AdamStep(1, beta1, beta2, epsilon, 0, step, scale));
      update.scale(-1);
      update.axpy(weightDecay, v.x());
      Arrays.fill(lengths, 0);
      Arrays.fill(norms, 0);
      layers.add(1, v.x(), lengths);
      layers.add(1, update, norms);
      for (int l = 0; l < layers.count(); l++) {
        double length = rate * layers.ratio(l, lengths, norms);
        layers.apply(
            l,
            1,
            (values, from, count) -> {
              for (int i = 0; i < count; i++) {
                values[0][i] -= length * values[1][i];
              }
            },
            v.x(),
            update);
      }
    };
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    private static final Option<Double> BETA2 = AdamW.Provider.BETA2.withDefault(0.999);
    private static final Option<Double> EPSILON = AdamW.Provider.EPSILON.withDefault(1e-6);
    private static final Option<Double> DECAY = WEIGHT_DECAY.withDefault(0.01);

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "lamb",
          "Adam with steps in proportion to each layer's parameters.",
          AdamW.Provider.BETA1,
          BETA2,
          EPSILON,
          DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new Lamb(
          options.get(AdamW.Provider.BETA1),
          options.get(BETA2),
          options.get(EPSILON),
          options.get(DECAY));
    }
  }
}
