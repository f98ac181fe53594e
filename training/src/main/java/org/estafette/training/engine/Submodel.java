package org.estafette.training.engine;

import java.util.Map;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.Scorer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;

/** A smaller model that consists of some of the run's parameters, and is validated beside it. */
public interface Submodel {
  /** Its tensors. */
  Layout layout();

  /** Copies its parameters out of those that the run trains. */
  void gather(FlatVector all, FlatVector own);

  /** A new scorer, which takes the parameters that were gathered. */
  Scorer newScorer();

  /** Its score as the run records it, by name. */
  Map<String, Double> figures(Score score);
}
