package org.estafette.training.validation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.ModelState;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.migration.EarlierFields;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * The best checkpoint of a run. It holds its own scores, so the two cannot disagree after a crash.
 *
 * @param task the score of its answers; null unless that has chosen it
 * @param estimated whether the scores are those of a worker's copy, until the end of the run
 *     measures the model itself
 */
record BestModel(
    StoredCheckpoint checkpoint,
    List<BatchScore> scores,
    RunScores.@Nullable Saved task,
    boolean estimated) {
  private static final String ESTIMATED = "estimated.json";
  private static final String TASK = "task-score.json";
  private static final String SCORES = "scores.json";

  /** Null if there is none that is intact. */
  static @Nullable BestModel read(StateCheckpoints checkpoints) throws IOException {
    StoredCheckpoint best = checkpoints.best();
    if (best == null) {
      return null;
    }
    List<BatchScore> scores = List.of(Json.LINES.readValue(best.file(SCORES), BatchScore[].class));
    RunScores.Saved task =
        best.files().contains(TASK)
            ? Json.LINES.readValue(EarlierFields.complete(best.file(TASK)), RunScores.Saved.class)
            : null;
    return new BestModel(best, scores, task, best.files().contains(ESTIMATED));
  }

  /** Replaces the best checkpoint. */
  static BestModel write(
      StateCheckpoints checkpoints,
      ModelAt model,
      List<BatchScore> scores,
      RunScores.@Nullable Saved task,
      boolean estimated)
      throws IOException {
    Map<String, byte[]> files = new TreeMap<>(Map.of(SCORES, Json.LINES.writeValueAsBytes(scores)));
    if (task != null) {
      files.put(TASK, Json.LINES.writeValueAsBytes(task));
    }
    if (estimated) {
      files.put(ESTIMATED, Json.LINES.writeValueAsBytes(true));
    }
    StoredCheckpoint written =
        model.composite() == null
            ? checkpoints.writeBest(model.dense(), model.version(), model.tokens(), files)
            : checkpoints.writeBest(model.composite(), model.version(), model.tokens(), files);
    return new BestModel(written, scores, task, estimated);
  }

  BestModel with(List<BatchScore> others) {
    return new BestModel(checkpoint, others, task, estimated);
  }

  BestModel with(RunScores.Saved other) {
    return new BestModel(checkpoint, scores, other, estimated);
  }

  /** The same without any scores, for measuring the model itself. */
  BestModel unmeasured() {
    return new BestModel(checkpoint, List.of(), null, false);
  }

  FineTuneResult.Best describe(double loss) {
    String place = RunFolder.BEST + "/" + checkpoint.folder().getFileName();
    return new FineTuneResult.Best(
        loss, tokens(), place, task == null ? null : task.score(), estimated);
  }

  /** The tokens that it was trained on. */
  long tokens() {
    return checkpoint.attributes().get("tokens") instanceof Number n ? n.longValue() : 0;
  }

  ModelAt read(RunParts parts) {
    try {
      ModelState composite = StateCheckpoints.composite(checkpoint, parts);
      return composite == null
          ? new ModelAt(
              StateCheckpoints.parameters(checkpoint, parts.model()),
              checkpoint.version(),
              tokens())
          : new ModelAt(composite, checkpoint.version(), tokens());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
