package org.estafette.training.validation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Function;
import org.estafette.algorithm.model.Score;
import org.estafette.memory.FlatVector;
import org.estafette.training.record.summary.Trend;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the best checkpoint of a run whose validations give one loss each. */
public final class LowestLoss {
  private static final Logger LOG = LoggerFactory.getLogger(LowestLoss.class);

  private final StateCheckpoints checkpoints;
  private final Trend.Start start;
  private @Nullable BestModel best;
  private boolean wasRead;

  public LowestLoss(StateCheckpoints checkpoints, Trend.Start start) {
    this.checkpoints = checkpoints;
    this.start = start;
  }

  /**
   * Compares a model with the earlier ones, and saves it if it is the best.
   *
   * @param data a checksum of what it was measured on; see {@link #measureAgain}
   * @param estimated whether the score is that of a worker's copy
   * @param before the loss of the untrained model; null if it is unknown
   */
  public synchronized Trend compare(
      ModelAt model,
      Score score,
      int data,
      boolean estimated,
      @Nullable Double before,
      boolean last) {
    readOnce();
    if (Double.isFinite(score.loss()) && (best == null || !(score.loss() > loss(best)))) {
      try {
        best = BestModel.write(checkpoints, model, scores(data, score), null, estimated);
      } catch (IOException | UncheckedIOException e) {
        LOG.error("the best checkpoint is not updated, training continues: {}", e.getMessage());
      }
    }
    return new Trend(
        start,
        before,
        score.loss(),
        best == null ? null : best.describe(loss(best)),
        null,
        last,
        "the held-out data",
        Trend.Chance.UNTESTED);
  }

  /**
   * Measures the best model anew if its loss is on other data, as after a resume with another
   * batch, or if the run ends and its loss is an estimate.
   */
  synchronized void measureAgain(int data, boolean last, Function<BestModel, Score> measure) {
    readOnce();
    if (best != null
        && (best.scores().getFirst().checksum() != data || (last && best.estimated()))) {
      best = best.unmeasured().with(scores(data, measure.apply(best)));
    }
  }

  /** Whether the best model's loss is that of a worker's copy. */
  public synchronized boolean isEstimated() {
    readOnce();
    return best != null && best.estimated();
  }

  /**
   * The parameters of the best model, for a caller that cannot tell whether its data has changed.
   * Null if there is no such model, or if it cannot be read, in which case it will be replaced.
   */
  public synchronized @Nullable FlatVector bestParameters(RunParts parts) {
    readOnce();
    try {
      return best == null ? null : best.read(parts).dense();
    } catch (UncheckedIOException e) {
      LOG.warn("the best checkpoint cannot be read, and will be replaced: {}", e.getMessage());
      best = null;
      return null;
    }
  }

  /** Whether there is a best model, of this start or of an earlier one. */
  public synchronized boolean hasBest() {
    readOnce();
    return best != null;
  }

  /** Takes the score that the {@link #bestParameters} have on the present data. */
  public synchronized void bestHas(Score score) {
    best = best == null ? null : best.unmeasured().with(scores(0, score));
  }

  private static List<BatchScore> scores(int data, Score score) {
    return List.of(new BatchScore(data, score.loss(), score.accuracy(), 1, null));
  }

  private static double loss(BestModel model) {
    return model.scores().getFirst().loss();
  }

  private void readOnce() {
    if (wasRead) {
      return;
    }
    wasRead = true;
    try {
      BestModel saved = BestModel.read(checkpoints);
      best = saved == null || saved.scores().isEmpty() ? null : saved;
    } catch (IOException e) {
      LOG.warn("the best checkpoint cannot be read, and will be replaced: {}", e.getMessage());
    }
  }
}
