package org.estafette.history;

/**
 * A violation of a guarantee.
 *
 * @param guarantee the violated guarantee
 * @param at when; NaN if it concerns the whole run
 * @param detail what was seen, and what was expected
 */
public record Violation(Guarantee guarantee, double at, String detail) {
  /** What Estafette guarantees for a run. */
  public enum Guarantee {
    /** A push changes the model once, or not at all; so does a message between workers. */
    APPLIED_AT_MOST_ONCE,
    /** What is applied was sent, and arrived. */
    APPLIED_ONLY_WHAT_CAME,
    /** What is applied is what was sent, bit for bit. */
    UNALTERED,
    /** Versions increase by one, except when a server resumes from a saved state. */
    VERSIONS_INCREASE,
    /**
     * One server accepts at a time, each under a higher epoch, and only pushes of its own epoch.
     */
    ONE_EPOCH_ACCEPTS,
    /** Every push was applied, refused with a reason, lost with a reason, or is in flight. */
    ACCOUNTED_FOR,
    /** The parameters are those that the applied pushes, or the averaged messages, give. */
    PARAMETERS_ARE_THE_REPLAY,
    /** Between workers: only messages of the current epoch, sent along an edge, are averaged. */
    EPOCHS_FENCE,
    /** Between workers: only models are superseded, and only by newer ones. */
    SUPERSEDED_BY_NEWER,
    /** RelaySum: no sum contains a contribution twice, and each sum's count is correct. */
    COUNTED_ONCE,
    /** RelaySum: once faults have ceased, every sum contains every worker's contribution. */
    ALL_COUNTED,
    /** RelaySum: sums and averages are those of the contributions in them. */
    SUMS_OF_CONTRIBUTIONS,
    /**
     * Push-sum and pairwise averaging: a worker's mass is what it kept plus what it received. Error
     * feedback: everything that a worker pushed was applied or is still buffered.
     */
    MASS_CONSERVED,
    /** Push-sum: weights stay above 0. */
    WEIGHTS_POSITIVE,
    /** Gossip in which nothing is lost: the mean of all models stays where it is. */
    MEAN_CONSERVED,
    /** D² and gradient tracking in which nothing is lost: corrections sum to 0. */
    CORRECTIONS_CANCEL
  }
}
