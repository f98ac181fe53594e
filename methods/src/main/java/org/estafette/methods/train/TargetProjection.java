package org.estafette.methods.train;

import com.google.auto.service.AutoService;
import java.util.Optional;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.train.GradientSource;
import org.estafette.algorithm.train.PortableOptimizer;

/**
 * tpSGD: every hidden layer learns from a random projection of the labels, the last one from the
 * labels, so that there is no backward pass. It learns best at a tenth or less of SGD's rate.
 */
public record TargetProjection() implements PortableOptimizer {
  @Override
  public int moments() {
    return 0;
  }

  @Override
  public Step on(Vectors v) {
    return new Step() {
      @Override
      public boolean estimates() {
        return true;
      }

      @Override
      public double lossAndGradient(long step) {
        return v.losses().forwardGradient(v.losses().batch(), v.x(), v.gradient());
      }

      @Override
      public void apply(double rate, long step, double gradientScale) {
        throw new IllegalStateException(
            "apply() on a gradient source (expected lossAndGradient())");
      }
    };
  }

  @AutoService(GradientSource.class)
  public static final class Provider implements GradientSource {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "tpsgd", "Each layer learns from projected labels, without a backward pass; for mlp.");
    }

    @Override
    public Optional<PortableOptimizer> create(OptionValues options) {
      return Optional.of(new TargetProjection());
    }

    @Override
    public boolean forwardOnly() {
      return true;
    }
  }
}
