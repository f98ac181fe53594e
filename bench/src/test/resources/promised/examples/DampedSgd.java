package org.example;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.OuterOptions;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.algorithm.outer.Rules;

/** An outer optimizer: SGD that takes only a share of each step. */
@AutoService(OuterProvider.class)
public final class DampedSgd implements OuterProvider {
  private static final Option<Double> SHARE =
      Option.number("share", 0.5, Range.between(0, 1), "Share of each step that is taken.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("damped", "SGD with shorter steps.", OuterOptions.RATE, SHARE);
  }

  @Override
  public OuterOptimizer create(Request request) {
    double rate = request.get(OuterOptions.RATE) * request.get(SHARE);
    return new LinearOuter(new Rules.Sgd(rate), request.length(), request.precision());
  }
}
