package org.estafette.lab.reproduce;

import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.train.Scorer;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.score.Answer;
import org.estafette.training.score.Scoring;
import org.estafette.training.simulation.SimulatedRun;

/**
 * When a run with rewards first had a held-out score, in virtual time. Scoring takes no time.
 *
 * @param reached false if the run ended below the score; the other figures are then of its end
 * @param answers that the model had learned from
 */
record TimeToScore(boolean reached, double seconds, double answers) {
  /** Between two scores. It is the same for all runs, since each score is a chance to be lucky. */
  private static final int ANSWERS_APART = 256;

  private record Point(double seconds, double answers, double score) {}

  /**
   * Simulates the run on the calling thread.
   *
   * @throws CancellationException if that is interrupted
   * @throws ConfigException if the untrained model has the score
   */
  static TimeToScore of(FineTunePlan plan, double target) throws UnreadableDataException {
    RunConfig config = plan.withDefaults(FineTuneOutcome.LEAST_VALIDATION).config();
    RunMonitor monitor = new RunMonitor(config.tokens(), _ -> {});
    long perStep = (long) config.model().stepBatch() * config.rewards().group();
    LongSupplier answers = () -> Math.round(perStep * monitor.now().batches());
    Thread thread = Thread.currentThread();
    try (RunParts parts = RunBuilder.open(config, ReadProgress.NONE, _ -> {});
        SimulatedRun run = new SimulatedRun(parts, monitor);
        Scorer scorer = parts.engine().newScorer()) {
      Scoring scoring = Scoring.ofRun(config, parts.dataset(), parts.functions(), _ -> {});
      Supplier<Point> measure =
          () -> {
            scorer.load((Float32Vector) run.server().parameters());
            List<Answer> written = scoring.answers(scorer.generator(), _ -> {});
            double score = scoring.mark(written, _ -> {}).score(0).value();
            return new Point(run.now(), (double) answers.getAsLong(), score);
          };
      run.start();
      Point before = measure.get();
      if (before.score() >= target) {
        throw ConfigException.formatted(
            "--target %s (expected more than the untrained model's score of %s)",
            target, before.score());
      }
      while (true) {
        double next = before.answers() + ANSWERS_APART;
        run.run(
            () ->
                (double) answers.getAsLong() >= next
                    || thread.isInterrupted()
                    || !monitor.divergenceReason().isEmpty(),
            _ -> {});
        if (thread.isInterrupted()) {
          throw new CancellationException();
        }
        Point now = measure.get();
        if (now.score() >= target) {
          return between(before, now, (target - before.score()) / (now.score() - before.score()));
        }
        if (run.finished() || now.answers() < next) {
          return new TimeToScore(false, now.seconds(), now.answers());
        }
        before = now;
      }
    }
  }

  private static TimeToScore between(Point from, Point to, double share) {
    return new TimeToScore(
        true,
        from.seconds() + share * (to.seconds() - from.seconds()),
        from.answers() + share * (to.answers() - from.answers()));
  }

  @Override
  public String toString() {
    return Texts.format(
        "%s after %,.0f answers and %,.0f s",
        reached ? "reached" : "not reached", answers, seconds);
  }
}
