package org.estafette.training.config.section;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;

/** {@code estafette.local-steps}, with "auto" resolved. */
public record LocalStepsSection(int count, MethodChoice schedule) {
  /** {@code Tuning} replaces "auto" by a number before this is read. */
  public static final Option<Integer> COUNT =
      Option.integer(
          "local-steps.count",
          20,
          Range.atLeast(1),
          "H, the fastest worker's local steps between two pushes. \"auto\": as few as the cost of"
              + " an exchange allows (schedule by-cost).");

  private static final Option<Boolean> DYNAMIC =
      Option.flag("local-steps.dynamic", true, "Whether \"auto\" means dylu.");

  public static final Keys KEYS =
      new Keys()
          .add(COUNT)
          .method(
              MethodKind.LOCAL_STEPS,
              "auto",
              "How H varies. \"auto\": dylu with strategy \"async\" if dynamic is on, otherwise"
                  + " fixed.")
          .add(DYNAMIC);

  public static LocalStepsSection read(SectionReader v, StrategyKind strategy) {
    int count = v.get(COUNT);
    boolean dynamic = v.get(DYNAMIC);
    String name = v.text(MethodKind.LOCAL_STEPS.key());
    if (name.equals("auto")) {
      // Rounds wait for the slowest worker anyway, and giving it fewer steps would change the
      // algorithm.
      name = dynamic && strategy == StrategyKind.ASYNC ? "dylu" : "fixed";
    }
    if (name.equals("dylu")) {
      v.get(LocalSteps.Dynamic.Provider.LEAST.under("local-steps").atMost(count));
    }
    return new LocalStepsSection(count, MethodKind.LOCAL_STEPS.choose(v, strategy, name));
  }
}
