package org.estafette.algorithm.outer;

import java.util.Optional;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;

/** Options that several outer optimizers share. */
@API(status = API.Status.STABLE)
public final class OuterOptions {
  /** Outer learning rate ε. */
  public static final Option<Double> RATE =
      Option.number(
          "rate",
          1.0,
          Range.above(0),
          "The papers use 0.7 with momentum 0.9 over thousands of rounds; short runs with few"
              + " workers need less gain (rate / (1 - momentum)).");

  /** The momentum decay β. */
  public static final Option<Double> MOMENTUM =
      Option.number("momentum", 0.5, Range.below(0, 1), "Beta.");

  /** N; by default the number of workers, see {@link #period}. */
  public static final Option<Optional<Integer>> PERIOD =
      Option.integer("period", 1, Range.atLeast(1), "N. \"auto\": the number of workers.")
          .or("auto");

  /** Decoupled weight decay. */
  public static final Option<Double> WEIGHT_DECAY =
      Option.number("weight-decay", 0.01, Range.within(0, 1000), "Decoupled weight decay.");

  private OuterOptions() {}

  static int period(OuterProvider.Request request) {
    return request.get(PERIOD).orElse(request.workers());
  }
}
