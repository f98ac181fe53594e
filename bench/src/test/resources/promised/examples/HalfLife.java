package org.example;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.outer.StalenessProvider;

/** A staleness policy whose weight falls exponentially. */
@AutoService(StalenessProvider.class)
public final class HalfLife implements StalenessProvider {
  private static final Option<Double> VERSIONS =
      Option.number("versions", 8, Range.above(0), "Staleness at which a push counts half.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("half-life", "Falls exponentially.", VERSIONS);
  }

  @Override
  public StalenessPolicy create(OptionValues options) {
    double versions = options.get(VERSIONS);
    return staleness -> Math.pow(0.5, staleness / versions);
  }
}
