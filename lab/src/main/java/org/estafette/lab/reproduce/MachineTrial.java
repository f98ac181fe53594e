package org.estafette.lab.reproduce;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.estafette.lab.reproduce.TimeAlone.End;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.jspecify.annotations.Nullable;

/** The runs of a row for one length and one seed. */
final class MachineTrial {
  /**
   * A fine-tune plans a tenth of its work for validation (docs/validation.md). This share of the
   * run's work takes the place of steps while the machines train.
   */
  private static final double VALIDATION_DURING = 0.06;

  /** The rest comes after the last step, on the first machine alone. */
  private static final double VALIDATION_AFTER = 0.04;

  /** The bound's learning rate is searched up to the usual one times √2 to this power. */
  private static final int RATES = 6;

  /** A run, and the time that one machine needs for its loss. */
  record Gain(End run, TimeAlone alone) {
    /** 0 for a run that diverged. */
    double speedup() {
      return Double.isFinite(run.loss()) ? alone.seconds() / run.seconds() : 0;
    }
  }

  /**
   * @param usual the run of one machine with as many steps
   * @param ofNodes the share of the tokens that the machines that joined have trained on
   * @param bound null if it was not asked for
   * @param alone all runs of one machine that were needed, by their steps' tokens
   */
  record Result(
      FineTunePlan plan,
      End usual,
      Gain gain,
      double ofNodes,
      @Nullable Gain bound,
      Map<Long, End> alone) {}

  private final FineTunes<FineTuneOutcome> runs;
  private final MachineRow row;
  private final long seed;
  private final FineTunePlan usual;
  private final Map<Long, End> ends = new ConcurrentSkipListMap<>();

  MachineTrial(FineTunes<FineTuneOutcome> runs, MachineRow row, int steps, long seed) {
    this.runs = runs;
    this.row = row;
    this.seed = seed;
    this.usual = runs.ofSteps(steps, seed);
  }

  Result measure(boolean withBound) {
    FineTunePlan invited = runs.invited(seed, "--tokens=" + usual.tokens());
    CompletableFuture<FineTuneOutcome> begun =
        runs.run(row.title(), invited.withDefaults(row.together(invited, usual)));
    // Every loss needs these two.
    var _ = begin(planAlone(0));
    var _ = begin(planAlone(-1));
    FineTuneOutcome together = begun.join();
    Gain gain = gain(end(together.seconds(), together));
    Gain bound = withBound ? gain(bound()) : null;
    return new Result(usual, alone(0), gain, together.ofNodes(), bound, ends);
  }

  private Gain gain(End run) {
    return new Gain(
        run,
        Double.isFinite(run.loss())
            ? TimeAlone.to(run.loss(), this::alone)
            : new TimeAlone(0, TimeAlone.Limit.EXACT, false));
  }

  /** The time of the first machine for these tokens. */
  private double work(FineTuneOutcome run) {
    return run.tokens() / usual.tokensPerStep() * row.stepSeconds();
  }

  /** Adds the validation to the seconds of training. */
  private End end(double seconds, FineTuneOutcome run) {
    return new End((1 + VALIDATION_DURING) * seconds + VALIDATION_AFTER * work(run), run.loss());
  }

  private FineTunePlan planAlone(int length) {
    long tokens = (long) Math.ceil(usual.tokens() * Math.pow(TimeAlone.FACTOR, length));
    return length == 0 ? usual : runs.alone(seed, "--tokens=" + tokens);
  }

  private CompletableFuture<FineTuneOutcome> begin(FineTunePlan alone) {
    return runs.run("one machine", alone.withDefaults(row.alone()));
  }

  /** Its steps may be of another size than the usual run's, and then take another time. */
  private End alone(int length) {
    FineTunePlan plan = planAlone(length);
    FineTuneOutcome run = begin(plan).join();
    End end = end(run.seconds() * plan.tokensPerStep() / usual.tokensPerStep(), run);
    ends.put(plan.tokens(), end);
    return end;
  }

  /**
   * One optimizer that gets a batch from each machine, at its best learning rate. It takes whole
   * batches, so their number is rounded, but its time is that of the exact speeds.
   */
  private End bound() {
    int batches = (int) Math.round(row.capacity());
    FineTuneOutcome best = batches == 1 ? begin(usual).join() : atBestRate(batches);
    return end(work(best) / row.capacity(), best);
  }

  /** Begins with √batches times the usual rate and the next lower, and goes on while it pays. */
  private FineTuneOutcome atBestRate(int batches) {
    int higher = (int) Math.round(Math.log(batches) / Math.log(2));
    var _ = combined(batches, higher - 1);
    boolean up =
        combined(batches, higher).join().loss() < combined(batches, higher - 1).join().loss();
    int rate = up ? higher : higher - 1;
    int change = up ? 1 : -1;
    while (Math.abs(rate + change) <= RATES
        && combined(batches, rate + change).join().loss() < combined(batches, rate).join().loss()) {
      rate += change;
    }
    return combined(batches, rate).join();
  }

  /**
   * @param rate the usual one times √2 to this power
   */
  private CompletableFuture<FineTuneOutcome> combined(int batches, int rate) {
    RunConfig config = usual.config();
    double factor = Math.pow(2, rate / 2.0);
    return runs.run(
        Texts.format("%d batches at %.2f times the rate", batches, factor),
        usual.with(
            Map.of(
                "model.accumulate", String.valueOf(batches * config.model().accumulate()),
                "inner.rate", String.valueOf(factor * config.inner().rate()))));
  }
}
