package org.estafette.algorithm.guard;

import java.util.List;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionReader;
import org.estafette.algorithm.method.Range;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Settings for a server's validation of pushes.
 *
 * @param normFactor a push whose norm exceeds this multiple of the typical norm is refused;
 *     infinite for never
 * @param window number of accepted pushes that define the typical norm
 * @param warmup accepted pushes needed before the limit applies
 * @param clip norm clipping
 * @param refusals pushes with bad content after which a worker is quarantined; 0 for never
 * @param within number of recent pushes in which they are counted, at most 64
 * @param probation consecutive good pushes after which it is released
 * @param outliers whether to mark workers whose pushes differ from the others'
 * @param rewards null unless the run learns from rewards, where a healthy worker may have no
 *     gradient for many rounds
 */
public record GuardPlan(
    double normFactor,
    int window,
    int warmup,
    Clipping clip,
    int refusals,
    int within,
    int probation,
    boolean outliers,
    @Nullable Rewards rewards) {
  /**
   * What honest pushes look like in a run with rewards.
   *
   * @param groupTokens the most tokens that the answers to one problem have together
   * @param kl whether the loss has a KL term, with which tokens count even if they have hardly any
   *     gradient
   */
  public record Rewards(long groupTokens, boolean kl) {}

  private static final Option<Double> NORM_FACTOR =
      Option.number(
              "guard.norm-factor",
              30,
              Range.above(1),
              "Refuse pushes with this many times the usual L2 norm.")
          .or("off", Double.POSITIVE_INFINITY);
  private static final Option<Integer> WINDOW =
      Option.integer(
          "guard.norm-window",
          128,
          Range.within(1, 100_000),
          "Accepted pushes whose median is the usual norm.");
  private static final Option<Integer> WARMUP =
      Option.integer(
          "guard.norm-warmup",
          16,
          Range.atLeast(1),
          "Accepted pushes before that applies; at most norm-window.");
  private static final Option<Integer> REFUSALS =
      Option.integer(
          "guard.quarantine-after",
          3,
          Range.atLeast(0),
          "Unusable pushes that put a worker into quarantine, at most quarantine-within; 0:"
              + " never.");
  private static final Option<Integer> WITHIN =
      Option.integer(
          "guard.quarantine-within",
          20,
          Range.within(1, Long.SIZE),
          "Latest pushes in which they are counted.");
  private static final Option<Integer> PROBATION =
      Option.integer(
          "guard.probation", 5, Range.atLeast(1), "Good pushes in a row that release it.");
  private static final Option<Boolean> OUTLIERS =
      Option.flag("guard.outliers", true, "Mark workers whose accepted pushes look wrong.");

  /** The keys of {@code estafette.guard}. */
  public static final List<Option<?>> OPTIONS =
      List.of(NORM_FACTOR, WINDOW, WARMUP, REFUSALS, WITHIN, PROBATION, OUTLIERS);

  public static final GuardPlan STANDARD = read(Option::defaultValue);

  public GuardPlan {
    Require.argument(normFactor > 1, "norm factor=%s (expected > 1)", normFactor);
    Require.argument(
        window >= 1 && warmup >= 1 && warmup <= window,
        "norm warm-up=%s, window=%s (expected 1 <= warm-up <= window)",
        warmup,
        window);
    Require.argument(
        within >= 1 && within <= Long.SIZE && refusals >= 0 && refusals <= within,
        "quarantine after %s of %s pushes (expected 0 <= after <= within, 1 <= within <= 64)",
        refusals,
        within);
    Require.argument(probation >= 1, "probation=%s pushes (expected >= 1)", probation);
  }

  public static GuardPlan read(OptionReader values) {
    int window = values.get(WINDOW);
    int within = values.get(WITHIN);
    return new GuardPlan(
        values.get(NORM_FACTOR),
        window,
        values.get(WARMUP.atMost(window)),
        Clipping.read(values),
        values.get(REFUSALS.atMost(within)),
        within,
        values.get(PROBATION),
        values.get(OUTLIERS),
        null);
  }

  /** This plan without the checks that judge a push by the others: its norm, and outliers. */
  public GuardPlan withoutComparing() {
    return new GuardPlan(
        Double.POSITIVE_INFINITY,
        window,
        warmup,
        clip,
        refusals,
        within,
        probation,
        false,
        rewards);
  }

  /** This plan for pushes that are not meant to have the same direction. */
  public GuardPlan withoutOutliers() {
    return new GuardPlan(
        normFactor, window, warmup, clip, refusals, within, probation, false, rewards);
  }

  public GuardPlan withRewards(Rewards honest) {
    return new GuardPlan(
        normFactor, window, warmup, clip, refusals, within, probation, outliers, honest);
  }
}
