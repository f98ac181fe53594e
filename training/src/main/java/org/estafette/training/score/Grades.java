package org.estafette.training.score;

import java.util.BitSet;
import java.util.Map;

/**
 * The rewards of some answers.
 *
 * @param total the weighted sum for each answer, which may be −∞; NaN for none
 * @param parts the marks of each score, by its name
 * @param failed the answers for which a score has failed; they have no total
 * @param failure the last cause, also of a failure that was overcome; empty if there was none
 */
public record Grades(double[] total, Map<String, double[]> parts, BitSet failed, String failure) {
  /** Whether no answer could be judged. */
  public boolean allFailed() {
    return failed.cardinality() == total.length;
  }
}
