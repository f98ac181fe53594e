package org.estafette.training.record.summary;

import org.apiguardian.api.API;

/**
 * The (ε, δ) guarantee of a differentially private run.
 *
 * @param epsilon spent so far
 * @param delta probability that the guarantee fails
 * @param budget the largest epsilon allowed
 * @param rounds that were released, including those that a crash made the run repeat
 */
@API(status = API.Status.STABLE)
public record PrivacySpent(double epsilon, double delta, double budget, long rounds) {}
