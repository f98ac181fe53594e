package org.estafette;

import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a run.
 *
 * @param seconds since the start, excluding pauses; keeps counting after a resume
 * @param tokens that all workers have trained on
 * @param budget tokens at which it ends
 * @param trainLoss moving average of the training loss, in nats; NaN before the first round
 * @param validationLoss in nats; null between validations
 * @param validationAccuracy share of correctly classified samples, 0 … 1; null between validations,
 *     or if the model is not a classifier
 * @param tokensPerSecond recent throughput of all workers
 * @param workers that are training
 */
@API(status = API.Status.STABLE)
public record Progress(
    double seconds,
    long tokens,
    long budget,
    double trainLoss,
    @Nullable Double validationLoss,
    @Nullable Double validationAccuracy,
    double tokensPerSecond,
    int workers) {}
