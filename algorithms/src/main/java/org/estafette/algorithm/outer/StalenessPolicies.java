package org.estafette.algorithm.outer;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;

/** The built-in staleness policies. */
public final class StalenessPolicies {
  private static final Option<Double> EXPONENT =
      Option.number(
          "exponent", 0.5, Range.within(0, 1e3), "How fast the weight falls with staleness.");
  private static final Option<Double> CRITICAL =
      Option.number(
          "critical",
          10,
          Range.within(0, 1e12),
          "Staleness that costs almost nothing; see `evaluate --gradients`.");

  private StalenessPolicies() {}

  @AutoService(StalenessProvider.class)
  public static final class ConstantProvider implements StalenessProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("constant", "Always 1.");
    }

    @Override
    public StalenessPolicy create(OptionValues options) {
      return new StalenessPolicy.Constant();
    }
  }

  @AutoService(StalenessProvider.class)
  public static final class PolynomialProvider implements StalenessProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("polynomial", "Falls as (1 + staleness)^-exponent.", EXPONENT);
    }

    @Override
    public StalenessPolicy create(OptionValues options) {
      return new StalenessPolicy.Polynomial(options.get(EXPONENT));
    }
  }

  @AutoService(StalenessProvider.class)
  public static final class CriticalProvider implements StalenessProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "critical", "Falls as (critical + 1) / (critical + 1 + staleness).", CRITICAL);
    }

    @Override
    public StalenessPolicy create(OptionValues options) {
      return new StalenessPolicy.Critical(options.get(CRITICAL));
    }
  }
}
