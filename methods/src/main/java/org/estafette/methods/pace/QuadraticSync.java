package org.estafette.methods.pace;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.LocalStepsProvider;
import org.estafette.notice.Require;

/**
 * The quadratic synchronization rule (Gu et al., arXiv 2310.14423): workers exchange less often as
 * the learning rate η falls, which leads to flatter minima.
 *
 * <pre>H = max(minSteps, ⌊(α/η)²⌋)</pre>
 *
 * <p>η is that of a round's first step. While it rises, H stays at its minimum. The last steps are
 * split among the workers, so that the last exchange ends the run.
 *
 * @param minSteps minimum H, used at large learning rates
 * @param alpha α; 0 keeps H at its minimum
 */
public record QuadraticSync(int minSteps, double alpha) implements LocalSteps {
  public QuadraticSync {
    Require.argument(
        minSteps >= 1 && alpha >= 0,
        "minSteps=%s, alpha=%s (expected minSteps >= 1, alpha >= 0)",
        minSteps,
        alpha);
  }

  @Override
  public int fastest() {
    return minSteps;
  }

  @Override
  public int steps(double speed, double fastestSpeed) {
    return minSteps;
  }

  @Override
  public int steps(Situation now) {
    double rate = now.rate().at(0);
    if (now.rate().at(1) > rate) {
      return minSteps;
    }
    double ratio = alpha / rate;
    double longer = Math.min(ratio * ratio, Math.min(now.left(), Integer.MAX_VALUE));
    return longer > minSteps ? (int) longer : minSteps;
  }

  @Override
  public String reason(boolean measured) {
    return "by the learning rate";
  }

  @AutoService(LocalStepsProvider.class)
  public static final class Provider implements LocalStepsProvider {
    private static final Option<Double> ALPHA =
        Option.number(
            "alpha",
            0.0066,
            Range.atLeast(0),
            "Rounds grow longer than the count once the learning rate is below alpha /"
                + " sqrt(count).");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
              "qsr",
              "The quadratic synchronization rule: (alpha / learning rate)², at least the count.",
              ALPHA)
          .only(StrategyKind.SYNC, StrategyKind.ASYNC);
    }

    @Override
    public LocalSteps create(int count, OptionValues options) {
      return new QuadraticSync(count, options.get(ALPHA));
    }
  }
}
