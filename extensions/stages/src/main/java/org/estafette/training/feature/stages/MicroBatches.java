package org.estafette.training.feature.stages;

import java.util.IntSummaryStatistics;
import java.util.Optional;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;

/**
 * How a step is cut for a chain. The step keeps its samples, so a chain learns what one machine
 * does.
 *
 * @param sequences of a step; more than the run's if its examples are {@linkplain DealtExamples
 *     dealt out}
 * @param length tokens of each; fewer than the context if that leaves them room, to save memory
 * @param size sequences of a micro-batch
 */
record MicroBatches(int sequences, int length, int size) {
  /**
   * With this many micro-batches for each stage but one, a flushed chain is busy for 8/9 of the
   * time.
   */
  private static final int PER_STAGE = 8;

  /**
   * In a micro-batch of fewer tokens, reading the weights takes longer than computing with them.
   */
  private static final int LEAST_TOKENS = 64;

  /** A micro-batch of more tokens takes memory, and gains nothing. */
  private static final int MOST_TOKENS = 2048;

  /** The idle share from which users are told. */
  private static final double IDLE = 0.15;

  /**
   * @param steps of the run
   * @param shortOfMemory whether a stage is, so that sequences that tuning has left whole are cut
   */
  static MicroBatches of(
      RunConfig config, Dataset dataset, long steps, int stages, boolean shortOfMemory) {
    int step = config.model().stepBatch();
    int context = config.model().context();
    int given = StagesSection.of(config).microBatch();
    if (given > 0 && !(shortOfMemory && StagesSection.isMicroBatchChosen(config.settings()))) {
      return new MicroBatches(step, context, given);
    }
    int wanted = wanted(stages);
    if (step < wanted && dataset instanceof ExampleDataset packed) {
      IntSummaryStatistics lengths =
          packed.examples().training().stream().mapToInt(Example::length).summaryStatistics();
      double each = Math.max(LEAST_TOKENS, lengths.getAverage());
      int sequences = Math.clamp(Math.round((double) config.tokens() / steps / each), step, wanted);
      int limit = config.data().packTokens() == 0 ? context : config.data().packTokens();
      long most = (long) step * Math.min(context, Math.max(limit, lengths.getMax()));
      long length = DealtExamples.length(most, lengths.getMax(), sequences);
      return new MicroBatches(
          sequences, sequences == step ? context : Math.clamp(length, 1, context), 1);
    }
    int most = given > 0 ? given : Math.clamp(MOST_TOKENS / context, 1, config.model().batch());
    return new MicroBatches(step, context, Math.clamp(step / wanted, 1, most));
  }

  private static int wanted(int stages) {
    return Math.max(1, PER_STAGE * (stages - 1));
  }

  int count() {
    return Math.ceilDiv(sequences, size);
  }

  /** A line for users if that many stages, flushed after each step, would often wait. */
  Optional<Notice> caution(RunConfig config, int stages) {
    double idle = (stages - 1.0) / (count() + stages - 1);
    if (idle < IDLE) {
      return Optional.empty();
    }
    return Optional.of(
        Notice.caution(
            Texts.format(
                "a step has only %d %s, so each of the %d stages waits for %.0f %% of the time;"
                    + " take larger steps with --set model.accumulate=%d, or go without a flush"
                    + " with --set stages.schedule=stash, which takes more memory",
                count(),
                count() == 1 ? "micro-batch" : "micro-batches",
                stages,
                100 * idle,
                config.model().accumulate() * Math.ceilDiv(wanted(stages), count()))));
  }
}
