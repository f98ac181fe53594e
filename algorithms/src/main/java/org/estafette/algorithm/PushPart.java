package org.estafette.algorithm;

import org.estafette.notice.Require;

/**
 * The part of the model that a push carries, if its worker holds the rest back for later pushes.
 *
 * @param turn the number of this part; a step is in the model once every part has had its turn
 * @param count the number of parts
 * @param restInTrainer whether the rest is still in the trainer's parameters, which lose it if an
 *     overlapped round is abandoned; otherwise the codec has it
 */
public record PushPart(int turn, int count, boolean restInTrainer) {
  /** The most parts that a model can have. */
  public static final int MOST = 1000;

  public PushPart {
    Require.argument(
        turn >= 0 && turn < count && count <= MOST,
        "part %s of %s (expected one of at most %s, from 0)",
        turn,
        count,
        MOST);
  }
}
