package org.estafette.training.config.section;

import java.util.List;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;

/** {@code estafette.inner}. */
public record InnerSection(
    MethodChoice optimizer, MethodChoice gradient, double rate, double clip, boolean reset) {
  private static final Option<Double> RATE =
      Option.number("inner.rate", 0.003, Range.above(0), "Peak learning rate.");
  private static final Option<Double> CLIP =
      Option.number(
          "inner.clip", 1, Range.within(0, 1e9), "Largest global norm of the gradient; 0 for any.");
  public static final Option<Boolean> RESET =
      Option.choice(
              "inner.state",
              "keep",
              List.of("keep", "reset"),
              "\"keep\" moments between rounds, as published, or \"reset\" them.")
          .map("reset"::equals);

  public static final Keys KEYS =
      new Keys()
          .section("inner", "What a worker does with gradients.")
          .method(MethodKind.INNER, "adamw", "")
          .add(RATE, CLIP, RESET)
          .section("inner.gradient", "Where gradients come from.")
          .method(MethodKind.GRADIENT, "backpropagation", "")
          .scope("inner", Scope.ADJUSTABLE)
          .scope("inner.gradient", Scope.RUN);

  public static InnerSection read(SectionReader v, StrategyKind strategy) {
    return new InnerSection(
        MethodKind.INNER.choose(v, strategy),
        MethodKind.GRADIENT.choose(v, strategy),
        v.get(RATE),
        v.get(CLIP),
        v.get(RESET));
  }
}
