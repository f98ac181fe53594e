package org.estafette.algorithm.server;

import org.jspecify.annotations.Nullable;

/**
 * What a checkpoint records about a worker.
 *
 * @param lastSequence sequence number of the last message accepted from it
 * @param round number of rounds assigned to it
 * @param secondsPerStep measured; NaN if unknown
 * @param overhead seconds between the end of a round's steps and the push's arrival
 * @param waiting whether it waits for work
 * @param busySteps steps of its current round; 0 if it has none
 * @param appliedIncarnation its incarnation when it sent the last push that was applied; 0 for none
 * @param applied that push's sequence number
 * @param begins whether its round began with whole parameters, while later answers are encoded
 * @param coverage the parameters that it trains, as {@link org.estafette.memory.CoverageBytes} in
 *     Base64; null for all
 * @param heldBack its counted steps that the saved model lacks in some parameters; null for none
 */
public record WorkerRecord(
    int slot,
    int incarnation,
    long lastSequence,
    long round,
    double secondsPerStep,
    double overhead,
    boolean live,
    boolean waiting,
    int busySteps,
    int busyShard,
    double assignedAt,
    int appliedIncarnation,
    long applied,
    boolean begins,
    @Nullable String coverage,
    UnsentSteps.@Nullable State heldBack) {

  /** The worker without its current round, as if it had left. */
  WorkerRecord gone() {
    return new WorkerRecord(
        slot,
        incarnation,
        lastSequence,
        round,
        secondsPerStep,
        overhead,
        false,
        false,
        0,
        0,
        assignedAt,
        appliedIncarnation,
        applied,
        false,
        coverage,
        heldBack);
  }
}
