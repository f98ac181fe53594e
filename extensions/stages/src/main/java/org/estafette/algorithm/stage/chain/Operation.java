package org.estafette.algorithm.stage.chain;

/**
 * Something that a stage has done.
 *
 * @param number within the round, of the micro-batch or, for a step, of the step; otherwise 0
 * @param tokens of the micro-batch, with padding; 0 if this is no pass
 * @param unpadded the same without padding, as a run counts them
 */
public record Operation(Kind kind, long number, int tokens, int unpadded) {
  public enum Kind {
    FORWARD,

    /** A backward pass; see also {@link StageNeeds#recomputes}. */
    BACKWARD,

    /** Both passes of the last stage. */
    BOTH,

    STEP,

    END
  }
}
