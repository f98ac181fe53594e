package org.estafette.algorithm.stage.chain;

/**
 * Something that a stage has done.
 *
 * @param number within the round, of the micro-batch or, for a step, of the step; otherwise 0
 * @param tokens of the micro-batch, with padding; 0 if this is no pass
 * @param unpadded the same without padding, as a run counts them
 */
public record Operation(Kind kind, long number, int tokens, int unpadded) {
  /** What was done. */
  public enum Kind {
    /** A forward pass. */
    FORWARD,

    /** A backward pass; see also {@link StageNeeds#recomputes}. */
    BACKWARD,

    /** Both passes of the last stage. */
    BOTH,

    /** An update of the parameters. */
    STEP,

    /** The end of a round. */
    END
  }
}
