package org.estafette.lab.reproduce;

import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import org.estafette.lab.reproduce.TimeAlone.End;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The time that the fastest machine needs alone for a loss. Each length is a run with its own whole
 * schedule. Lengths differ by √2, and only those are run that it takes to enclose the loss.
 */
final class LoneMachine {

  /** From a 64th of the crowd's time to 32 times that, as powers of √2. */
  private static final int SHORTEST = -12;

  private static final int LONGEST = 10;

  private static final int LONGEST_SEARCH = 4;

  private final LinkRuns runs;
  private final Workload work;
  private final IntFunction<@Nullable BatchAndRate> setting;

  /** The lengths that each seed has needed. */
  private final Map<Long, NavigableSet<Integer>> used = new ConcurrentHashMap<>();

  /**
   * @param setting for each length; null for the defaults, with the crowd's batch
   */
  private LoneMachine(LinkRuns runs, Workload work, IntFunction<@Nullable BatchAndRate> setting) {
    this.runs = runs;
    this.work = work;
    this.setting = setting;
  }

  /** One whose batch and rate are searched anew whenever the length has doubled, up to fourfold. */
  static LoneMachine tuned(LinkRuns runs, Workload work) {
    return new LoneMachine(
        runs,
        work,
        length -> best(runs, work, Math.min(LONGEST_SEARCH, Math.ceilDiv(length, 2) * 2)));
  }

  /** One that runs the crowd's own command, with other tokens. */
  static LoneMachine untuned(LinkRuns runs, Workload work) {
    return new LoneMachine(runs, work, _ -> null);
  }

  /** The best setting for that length, on the seed for searches. */
  private static BatchAndRate best(LinkRuns runs, Workload work, int length) {
    BatchAndRate from =
        length == 0
            ? new BatchAndRate(Math.max(8, work.batch()), -1)
            : best(runs, work, length - 2 * Integer.signum(length));

    return from.search(
        BatchAndRate::otherRatesAndBatches,
        tried -> run(runs, work, length, tried, runs.tuningSeed()),
        End::loss);
  }

  private static Future<End> run(
      LinkRuns runs, Workload work, int length, @Nullable BatchAndRate setting, long seed) {
    double sequences = Math.pow(TimeAlone.FACTOR, length) * work.steps() * work.batch();
    int batch = setting == null ? work.batch() : setting.batch();
    long steps = Math.max(1, Math.round(sequences / batch));
    Map<String, String> all = work.settings(Crowd.equal(1), runs.text, seed, batch, steps * batch);
    all.putAll(setting == null ? Map.of() : setting.alone());
    return runs.start(
        Texts.format(
            "one machine, %s, %,d steps of %s",
            work, steps, setting == null ? "the defaults" : setting),
        all);
  }

  private End run(int length, long seed) {
    used.computeIfAbsent(seed, _ -> new ConcurrentSkipListSet<>()).add(length);
    return VirtualRun.await(run(runs, work, length, setting.apply(length), seed));
  }

  /**
   * Interpolated in the logarithm of time, and never extrapolated.
   *
   * @param likely the multiple of the crowd's time at which the search begins
   */
  double secondsTo(double loss, long seed, double likely) {
    int length = (int) Math.round(Math.log(likely) / Math.log(TimeAlone.FACTOR));
    while (length < LONGEST && run(length, seed).loss() > loss) {
      length++;
    }
    while (length > SHORTEST && run(length - 1, seed).loss() <= loss) {
      length--;
    }
    End longer = run(length, seed);
    if (length == SHORTEST || longer.loss() > loss) {
      return longer.seconds();
    }
    End shorter = run(length - 1, seed);
    return Baseline.between(
        shorter.seconds(), shorter.loss(), longer.seconds(), longer.loss(), loss);
  }

  /**
   * The most by which interpolation errs on the curve of the mean losses, as a share of the time.
   * Each length is predicted from its two neighbours. They are twice as far apart as those of a
   * real interpolation, which makes the error four times as large.
   */
  double error(List<Long> seeds) {
    IntToDoubleFunction loss =
        length ->
            seeds.stream().mapToDouble(seed -> run(length, seed).loss()).average().orElseThrow();
    // The longest runs have only the first seed, and would take long for the others.
    NavigableSet<Integer> lengths = Objects.requireNonNull(used.get(seeds.getLast()));
    double most = 0;
    for (int length = lengths.first() + 1; length < lengths.last(); length++) {
      double predicted =
          Baseline.between(
              1 / TimeAlone.FACTOR,
              loss.applyAsDouble(length - 1),
              TimeAlone.FACTOR,
              loss.applyAsDouble(length + 1),
              loss.applyAsDouble(length));
      most = Math.max(most, Math.abs(predicted - 1) / 4);
    }
    return most;
  }
}
