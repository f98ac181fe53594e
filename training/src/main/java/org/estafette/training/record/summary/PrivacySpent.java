package org.estafette.training.record.summary;

/**
 * The (ε, δ) guarantee of a differentially private run.
 *
 * @param epsilon spent so far
 * @param delta probability that the guarantee fails
 * @param budget the largest epsilon allowed
 * @param rounds that were released, including those that a crash made the run repeat
 */
public record PrivacySpent(double epsilon, double delta, double budget, long rounds) {}
