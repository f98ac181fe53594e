package org.estafette.lab.reproduce;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.train.Measurement;
import org.estafette.algorithm.train.Scorer;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.simulation.SimulatedRun;

/**
 * How a fine-tune ended in virtual time.
 *
 * @param loss on the held-out chats; infinite if the run diverged
 * @param seconds until the last push was applied, without validation
 * @param ofNodes the share of the pushed tokens that came from machines that joined
 * @param pushes of all workers
 */
record FineTuneOutcome(double loss, double seconds, long tokens, double ofNodes, long pushes) {
  /** The simulator must validate, so it does as little as it can. */
  static final Map<String, String> LEAST_VALIDATION =
      Map.of("evaluation.every", "1", "evaluation.batches", "1", "evaluation.sample", "0");

  /**
   * Simulates the run on the calling thread.
   *
   * @throws CancellationException if that is interrupted
   */
  static FineTuneOutcome of(FineTunePlan plan) throws UnreadableDataException {
    RunConfig config = plan.withDefaults(LEAST_VALIDATION).config();
    String first = PeerId.worker(0).toString();
    AtomicLong pushes = new AtomicLong();
    AtomicLong ofAll = new AtomicLong();
    AtomicLong ofNodes = new AtomicLong();
    RunMonitor monitor =
        new RunMonitor(
            config.tokens(),
            metric -> {
              if (metric instanceof Metric.PushRecord push) {
                pushes.incrementAndGet();
                ofAll.addAndGet(push.tokens());
                ofNodes.addAndGet(push.worker().equals(first) ? 0 : push.tokens());
              }
            });
    Thread thread = Thread.currentThread();
    try (RunParts parts = RunBuilder.open(config, ReadProgress.NONE, _ -> {});
        SimulatedRun run = new SimulatedRun(parts, monitor)) {
      run.start();
      run.run(() -> thread.isInterrupted() || !monitor.divergenceReason().isEmpty(), _ -> {});
      if (thread.isInterrupted()) {
        throw new CancellationException();
      }
      double loss =
          run.finished()
              ? loss(parts, (Float32Vector) run.server().parameters(), plan.heldOut())
              : Double.NaN;
      return new FineTuneOutcome(
          Double.isNaN(loss) ? Double.POSITIVE_INFINITY : loss,
          run.now(),
          monitor.now().tokens(),
          (double) ofNodes.get() / Math.max(1, ofAll.get()),
          pushes.get());
    }
  }

  /** On exactly so many chats. Their order is the same in all runs, but their packs are not. */
  private static double loss(RunParts parts, Float32Vector parameters, int chats) {
    Batch.Tokens batch =
        (Batch.Tokens) parts.dataset().newBatch(parts.config().model().stepBatch());
    double sum = 0;
    long terms = 0;
    try (Scorer scorer = parts.engine().newScorer()) {
      scorer.load(parameters);
      for (int index = 0, left = chats; left > 0; index++) {
        parts.dataset().fillValidation(batch, index);
        int end = 0;
        while (end < batch.targets().length && left > 0) {
          left -= batch.targets()[end++] == Batch.Tokens.END ? 1 : 0;
        }
        Arrays.fill(batch.targets(), end, batch.targets().length, Batch.Tokens.PADDING);
        Measurement measured = scorer.measure(batch);
        sum += measured.terms() * measured.score().loss();
        terms += measured.terms();
      }
    }
    return sum / terms;
  }

  @Override
  public String toString() {
    return Texts.format("loss %.4f, %,d pushes", loss, pushes);
  }
}
