package org.estafette.actor.config;

import java.util.List;
import java.util.OptionalLong;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.outer.StalenessPolicy;

/** {@code estafette.staleness}. */
public record StalenessSection(StalenessPolicy policy, OptionalLong max, double compensation) {
  private static final Option<String> POLICY =
      Option.choice(
          "staleness.policy",
          "constant",
          List.of("constant", "polynomial", "critical"),
          "Weight of stale pushes.");
  private static final Option<Double> CRITICAL =
      Option.number("staleness.critical", 10, Range.atLeast(0), "");
  private static final Option<Double> EXPONENT =
      Option.number("staleness.exponent", 0.5, Range.atLeast(0), "");
  private static final Option<OptionalLong> MAX =
      Option.longInteger(
              "staleness.max",
              0,
              Range.atLeast(0),
              "Refuse pushes that are more versions behind than this.")
          .or("off")
          .map(max -> max.map(OptionalLong::of).orElse(OptionalLong.empty()));
  private static final Option<Double> COMPENSATION =
      Option.number(
          "staleness.compensation",
          0,
          Range.within(0, 1e9),
          "Lambda of delay compensation; 0 for none.");

  static final Keys KEYS = new Keys().add(POLICY, CRITICAL, EXPONENT, MAX, COMPENSATION);

  static StalenessSection read(SectionReader v, StrategyKind strategy) {
    return new StalenessSection(
        switch (v.get(POLICY)) {
          case "polynomial" -> new StalenessPolicy.Polynomial(v.get(EXPONENT));
          case "critical" -> new StalenessPolicy.Critical(v.get(CRITICAL));
          default -> new StalenessPolicy.Constant();
        },
        v.get(MAX),
        v.get(COMPENSATION));
  }
}
