package org.estafette.training.config.section;

import java.util.OptionalLong;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;

/** {@code estafette.staleness}. */
public record StalenessSection(MethodChoice policy, OptionalLong max, double compensation) {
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

  public static final Keys KEYS =
      new Keys()
          .method(MethodKind.STALENESS, "constant", "Weight of stale pushes.")
          .add(MAX, COMPENSATION);

  public static StalenessSection read(SectionReader v, StrategyKind strategy) {
    return new StalenessSection(
        MethodKind.STALENESS.choose(v, strategy), v.get(MAX), v.get(COMPENSATION));
  }
}
