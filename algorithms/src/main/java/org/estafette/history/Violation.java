package org.estafette.history;

/**
 * A violation of a guarantee.
 *
 * @param at when; NaN if it concerns the whole run
 * @param detail what was seen, and what was expected
 */
public record Violation(Guarantee guarantee, double at, String detail) {
  /** What Estafette guarantees for a run. */
  public enum Guarantee {
    /** A push, or a message between workers, changes the model at most once. */
    APPLIED_AT_MOST_ONCE,
    /** Every applied update was sent and received. */
    APPLIED_ONLY_WHAT_CAME,
    /** An applied update is bit-identical to the one that was sent. */
    UNALTERED,
    /**
     * Versions increase by one, except when a server resumes from a saved state. Between workers,
     * rounds never go back.
     */
    VERSIONS_INCREASE,
    /**
     * Only one server accepts pushes at a time, and only those of its own generation; each
     * successor has a higher generation.
     */
    ONE_EPOCH_ACCEPTS,
    /**
     * Every push or message was applied, refused with a reason, lost with a reason, or is in
     * flight.
     */
    ACCOUNTED_FOR,
    /** The parameters equal a replay of the applied pushes or the averaged messages. */
    PARAMETERS_ARE_THE_REPLAY,
    /**
     * Between workers: only messages of the current generation, sent along an edge, are averaged.
     */
    EPOCHS_FENCE,
    /** Between workers: only models are superseded, and only by newer ones. */
    SUPERSEDED_BY_NEWER,
    /** RelaySum: no sum contains a contribution twice, and each sum's count is correct. */
    COUNTED_ONCE,
    /** RelaySum: once faults have ceased, every sum contains every worker's contribution. */
    ALL_COUNTED,
    /** RelaySum: each sum and average matches the contributions that it contains. */
    SUMS_OF_CONTRIBUTIONS,
    /**
     * Push-sum and pairwise averaging: a worker's mass is what it kept plus what it received. Error
     * feedback: everything that a worker pushed was applied or is still buffered.
     */
    MASS_CONSERVED,
    /** Push-sum: weights stay above 0. */
    WEIGHTS_POSITIVE,
    /** Gossip without message loss: the mean of all models is preserved. */
    MEAN_CONSERVED,
    /** D² and gradient tracking without message loss: corrections sum to 0. */
    CORRECTIONS_CANCEL,
    /**
     * By epochs: no step or part of one is in the model twice, so no sample is used more often than
     * asked.
     */
    EACH_STEP_ONCE,
    /**
     * Without a server: a run that goes back to a mean, or resumes from one, counts just its
     * samples.
     */
    MEAN_HAS_ITS_SAMPLES,
    /** Without a server: the model of a finished run has all its samples. */
    NO_SAMPLE_MISSING
  }
}
