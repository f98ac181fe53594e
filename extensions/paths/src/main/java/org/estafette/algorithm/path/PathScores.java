package org.estafette.algorithm.path;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntConsumer;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.RoutedValidation;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.Measurement;
import org.estafette.algorithm.train.Scorer;

/**
 * Validation batches in which each sample was scored by its own path. Only one path is in memory at
 * a time.
 *
 * @param ofBatches what all paths together measured on each batch
 * @param ofPaths what each path measured on all batches; without terms if it had no sample
 */
public record PathScores(List<Measurement> ofBatches, List<Measurement> ofPaths) {
  private static final Measurement NOTHING = new Measurement(new Score(0, 0), 0, 0, 0, 0, 0);

  /**
   * Scores the batches from {@code from} to just before {@code to}.
   *
   * @param batch of the validator's size; overwritten
   * @param load gives the validator the parameters of a path
   */
  public static PathScores measure(
      Scorer validator,
      RoutedValidation data,
      Batch.Tokens batch,
      int paths,
      IntConsumer load,
      long from,
      long to) {
    List<Measurement> ofBatches =
        new ArrayList<>(Collections.nCopies((int) Math.max(0, to - from), NOTHING));
    List<Measurement> ofPaths = new ArrayList<>();
    for (int path = 0; path < paths; path++) {
      Measurement ofPath = NOTHING;
      for (int i = 0; i < ofBatches.size(); i++) {
        data.fillValidation(batch, from + i, path);
        if (batch.counted() > 0) {
          if (ofPath.batches() == 0) {
            load.accept(path);
          }
          Measurement part = validator.measure(batch);
          ofBatches.set(i, sum(ofBatches.get(i), part, 1, 0));
          ofPath = sum(ofPath, part, ofPath.batches() + 1, 0);
        }
      }
      ofPaths.add(ofPath);
    }
    return new PathScores(List.copyOf(ofBatches), List.copyOf(ofPaths));
  }

  /**
   * The mean over all of them.
   *
   * @param available tokens in all of the validation data
   */
  public Measurement total(long available) {
    return ofPaths.stream().reduce(NOTHING, (a, b) -> sum(a, b, ofBatches.size(), available));
  }

  private static Measurement sum(Measurement a, Measurement b, long batches, long available) {
    double share = (double) b.terms() / Math.max(1, a.terms() + b.terms());
    return new Measurement(
        new Score(
            (1 - share) * a.score().loss() + share * b.score().loss(),
            (1 - share) * a.score().accuracy() + share * b.score().accuracy()),
        batches,
        a.tokens() + b.tokens(),
        available,
        a.counted() + b.counted(),
        a.terms() + b.terms());
  }
}
