package org.estafette.algorithm.pace;

import com.google.auto.service.AutoService;
import java.util.Optional;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.notice.Require;

/** How many local steps the next round of a worker has. */
@API(status = API.Status.STABLE)
public interface LocalSteps {
  /** H, the local steps of the fastest worker. */
  int fastest();

  /**
   * Steps of the next round.
   *
   * @param speed the worker's measured steps per second; NaN if it is not known yet
   * @param fastestSpeed that of the fastest live worker; NaN if none is known
   */
  int steps(double speed, double fastestSpeed);

  /**
   * Steps of the next round, for schedules that change over the run.
   *
   * @param done share of the run's local steps that are assigned, from 0 to 1
   */
  default int steps(double speed, double fastestSpeed, double done) {
    return steps(speed, fastestSpeed);
  }

  /** Steps of the next round, for schedules that account for the cost of exchanges and waiting. */
  default int steps(Situation now) {
    return steps(now.speed(), now.fastestSpeed(), now.done());
  }

  /**
   * What is known when a round is assigned. Speeds are in steps per second, NaN if unknown.
   *
   * @param speed of the worker
   * @param fastestSpeed of the fastest live worker
   * @param slowestAwaited speed of the slowest worker that the others wait for; NaN if nobody waits
   * @param done share of the run's local steps that are assigned, from 0 to 1
   * @param exchange seconds that the worker's last exchange took, excluding its local steps
   * @param share the worker's share of the total speed; iterates over all workers, so call it only
   *     if needed
   * @param rate learning rate of the round's steps, the first of which is step 0; NaN if unknown
   * @param left the worker's share of the remaining steps
   */
  record Situation(
      double speed,
      double fastestSpeed,
      double slowestAwaited,
      double done,
      double exchange,
      Supplier<Share> share,
      LearningRate rate,
      long left) {
    /** With unknown learning rate and no limit on steps. */
    public Situation(
        double speed,
        double fastestSpeed,
        double slowestAwaited,
        double done,
        double exchange,
        Supplier<Share> share) {
      this(
          speed,
          fastestSpeed,
          slowestAwaited,
          done,
          exchange,
          share,
          LearningRate.constant(Double.NaN),
          Long.MAX_VALUE);
    }
  }

  /**
   * A subinterval of [0, 1]. The intervals of all live workers are adjacent, so rounding their ends
   * leaves no gap and no overlap.
   */
  record Share(double from, double to) {
    public static final Share WHOLE = new Share(0, 1);
  }

  /**
   * Steps of the inner optimizer into which every worker divides its round, however many batches it
   * has; 0 for a step per batch.
   */
  default int updates() {
    return 0;
  }

  /**
   * Whether a worker that is alone gets rounds so long that overlap would gain nothing, and only
   * cost memory.
   */
  default boolean longRoundsAlone() {
    return false;
  }

  /** The seconds to which a lone worker's rounds are cut, as far as its link allows. */
  default double longestRoundAlone() {
    return Double.POSITIVE_INFINITY;
  }

  /**
   * Whether every worker gets rounds. If not, one that would add little waits while others can take
   * the same steps.
   */
  default boolean usesAll() {
    return true;
  }

  /**
   * A human-readable reason for the number of steps.
   *
   * @param measured whether the worker's speed is known
   */
  default String reason(boolean measured) {
    return "by the local-step schedule";
  }

  /** The same H for all. */
  record Fixed(int fastest) implements LocalSteps {
    public Fixed {
      check(fastest);
    }

    @Override
    public int steps(double speed, double fastestSpeed) {
      return fastest;
    }

    @Override
    public String reason(boolean measured) {
      return "fixed count";
    }

    @AutoService(LocalStepsProvider.class)
    public static final class Provider implements LocalStepsProvider {
      @Override
      public MethodInfo methodInfo() {
        return MethodInfo.of("fixed", "The same for all workers.");
      }

      @Override
      public LocalSteps create(int count, OptionValues options) {
        return new Fixed(count);
      }
    }
  }

  /**
   * Dynamic local updates, DyLU (arXiv 2401.09135, eq. 6): ⌊H·v/v_max⌋, at least {@code least}, so
   * that all rounds take about the same time. A worker whose speed is not known yet gets a tenth of
   * H as a probe: a whole H would make the slowest worker's first push the stalest of the run.
   */
  record Dynamic(int fastest, int least) implements LocalSteps {
    // 0.29·100 is 28.999999999999996 in binary: a floor without this gives 28.
    private static final double ROUNDING = 1e-9;
    private static final int PROBE = 10;

    public Dynamic {
      check(fastest);
      Require.argument(
          least >= 1 && least <= fastest, "least=%s (expected 1 <= least <= H=%s)", least, fastest);
    }

    @Override
    public int steps(double speed, double fastestSpeed) {
      if (Double.isNaN(speed) || Double.isNaN(fastestSpeed)) {
        return Math.clamp(fastest / PROBE, least, fastest);
      }
      int steps = (int) Math.floor(speed / fastestSpeed * fastest + ROUNDING);
      return Math.clamp(steps, least, fastest);
    }

    @Override
    public String reason(boolean measured) {
      return measured ? "by measured speed" : "speed not known yet";
    }

    @AutoService(LocalStepsProvider.class)
    public static final class Provider implements LocalStepsProvider {
      /** At most {@code local-steps.count}. */
      public static final Option<Integer> LEAST =
          Option.integer("least", 1, Range.atLeast(1), "Fewest steps.");

      @Override
      public MethodInfo methodInfo() {
        return MethodInfo.of(
                "dylu",
                "Dynamic local updates: in proportion to each worker's measured speed.",
                LEAST)
            .only(StrategyKind.ASYNC);
      }

      @Override
      public LocalSteps create(int count, OptionValues options) {
        return new Dynamic(count, options.get(LEAST));
      }
    }
  }

  /**
   * As few steps as exchanges allow, since workers that merge often learn more from each step. The
   * fastest worker's H doubles until an exchange takes at most {@code share} of a round; doubling
   * keeps small changes in the measured cost from changing H. Slower workers take fewer steps, so
   * that all rounds last about as long.
   *
   * @param minSteps H if exchanges cost nothing
   * @param share of a round that an exchange may take
   * @param shareAlone that share while there is only one worker, which has nobody to merge with
   * @param usesAll see {@link LocalSteps#usesAll}
   * @param longestRoundAlone see {@link LocalSteps#longestRoundAlone}
   */
  record ByCost(
      int minSteps, double share, double shareAlone, boolean usesAll, double longestRoundAlone)
      implements LocalSteps {
    private static final int MAX_STEPS = 1 << 12;
    private static final int MAX_PER_SLOWEST_STEP = 100;
    private static final double LATE = 0.3;

    /** A node that joins within so many last seconds gains the run next to nothing. */
    private static final double LAST_SECONDS = 30;

    public ByCost {
      check(minSteps);
    }

    /** With the same share for any number of workers. */
    public ByCost(int minSteps, double share) {
      this(minSteps, share, share, true, Double.POSITIVE_INFINITY);
    }

    @Override
    public boolean longRoundsAlone() {
      return shareAlone < share;
    }

    @Override
    public int fastest() {
      return minSteps;
    }

    @Override
    public int steps(double speed, double fastestSpeed) {
      return steps(new Situation(speed, fastestSpeed, Double.NaN, 0, 0, () -> Share.WHOLE));
    }

    @Override
    public int steps(Situation now) {
      double speed = now.speed();
      double fastestSpeed = now.fastestSpeed();
      if (Double.isNaN(speed) || Double.isNaN(fastestSpeed)) {
        return 1;
      }
      int fastest = minSteps;
      if (now.slowestAwaited() > 0) {
        // Steps that the fastest worker takes while the slowest takes one.
        double during = Math.ceil(fastestSpeed / now.slowestAwaited() - Dynamic.ROUNDING);
        fastest = (int) Math.clamp(during, minSteps, Math.max(minSteps, MAX_PER_SLOWEST_STEP));
      }
      boolean alone =
          shareAlone != share
              && Double.isNaN(now.slowestAwaited())
              && now.share().get().equals(Share.WHOLE);
      // Ever shorter last rounds would idle a worker whose steps are quicker than an exchange.
      boolean endsSoon = now.exchange() * speed > 1 && now.left() <= LAST_SECONDS * speed;
      while (fastest < MAX_STEPS) {
        // A node may join during a lone worker's long round, so such a round takes at most half of
        // the remaining steps.
        boolean mayBeLong =
            alone && (shareAlone > share || endsSoon || 2L * fastest <= now.left() / 2);
        if (!(now.exchange() * fastestSpeed > (mayBeLong ? shareAlone : share) * fastest)) {
          break;
        }
        fastest *= 2;
      }
      // Measured speeds are never exactly equal, so allow a step that ends slightly late.
      return Math.clamp((int) Math.floor(speed / fastestSpeed * fastest + LATE), 1, fastest);
    }

    @Override
    public String reason(boolean measured) {
      return measured ? "by measured speed and exchange" : "speed not known yet";
    }

    @AutoService(LocalStepsProvider.class)
    public static final class Provider implements LocalStepsProvider {
      private static final Option<Double> SHARE =
          Option.number(
              "share", 0.3, Range.within(0.001, 1), "Share of a round that an exchange may take.");

      private static final Option<Optional<Double>> SHARE_ALONE =
          Option.number(
                  "share-alone",
                  0.3,
                  Range.within(0.001, 1),
                  "That share while an asynchronous run has only one worker. If it is smaller, that"
                      + " worker does not begin to overlap.")
              .or("same");
      private static final Option<Boolean> USE_ALL =
          Option.flag(
              "use-all",
              true,
              "If false, a worker whose steps take too long waits (docs/epochs.md): in an"
                  + " asynchronous run by epochs, and with outer.weight = by-agreement.");

      @Override
      public MethodInfo methodInfo() {
        return MethodInfo.of(
            "by-cost",
            "By speed like dylu, and more if exchanges are slow; count is the minimum.",
            SHARE,
            SHARE_ALONE,
            USE_ALL);
      }

      @Override
      public LocalSteps create(int count, OptionValues options) {
        double share = options.get(SHARE);
        return new ByCost(
            count,
            share,
            options.get(SHARE_ALONE).orElse(share),
            options.get(USE_ALL),
            Double.POSITIVE_INFINITY);
      }
    }
  }

  /**
   * Adapts batch sizes to speed instead of step counts. All live workers take the same number of
   * steps and split a constant global batch by speed; when a worker leaves, the others take over
   * its share.
   *
   * @param updates steps of a round
   * @param batches batches of the model's size that all workers together process for a step
   */
  record GlobalBatch(int updates, int batches) implements LocalSteps {
    public GlobalBatch {
      check(updates);
      Require.argument(batches >= 1, "batches=%s (expected >= 1)", batches);
    }

    @Override
    public int fastest() {
      return Math.multiplyExact(updates, batches);
    }

    @Override
    public int steps(double speed, double fastestSpeed) {
      return fastest();
    }

    @Override
    public int steps(Situation now) {
      Share share = now.share().get();
      long from = Math.round(share.from() * fastest());
      return Math.max(1, (int) (Math.round(share.to() * fastest()) - from));
    }

    @Override
    public String reason(boolean measured) {
      return "its share of the global batch";
    }

    @AutoService(LocalStepsProvider.class)
    public static final class Provider implements LocalStepsProvider {
      private static final Option<Integer> BATCHES =
          Option.integer(
              "batches",
              8,
              Range.atLeast(1),
              "Batches of model.batch that all workers together process for a step.");

      @Override
      public MethodInfo methodInfo() {
        return MethodInfo.of(
                "global-batch",
                "The same for all workers, with larger batches for faster ones: the global batch"
                    + " stays constant as workers come and go.",
                BATCHES)
            .only(StrategyKind.SYNC);
      }

      @Override
      public LocalSteps create(int count, OptionValues options) {
        return new GlobalBatch(count, options.get(BATCHES));
      }
    }
  }

  private static void check(int fastest) {
    Require.argument(fastest >= 1, "local steps H=%s (expected >= 1)", fastest);
  }
}
