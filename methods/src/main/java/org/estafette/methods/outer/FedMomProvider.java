package org.estafette.methods.outer;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.OuterOptions;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.outer.Rules;

/**
 * FedMom (Huo et al., arXiv 2002.02090): v' = x − rate·Δ; x ← v' + β(v' − v); v ← v'. With v₀ = x₀
 * these are the iterates of {@link Rules.Nesterov}, which also needs one vector.
 */
@AutoService(OuterProvider.class)
public final class FedMomProvider implements OuterProvider {
  private static final Option<Double> MOMENTUM = OuterOptions.MOMENTUM.withDefault(0.9);

  @Override
  public boolean needsRateSearch() {
    return true;
  }

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        "fedmom", "FedAvg with server momentum, for rounds.", OuterOptions.RATE, MOMENTUM);
  }

  @Override
  public OuterOptimizer create(Request request) {
    OuterRule rule = new Rules.Nesterov(request.get(OuterOptions.RATE), request.get(MOMENTUM));
    return new LinearOuter(rule, request.length(), request.precision());
  }
}
