package org.estafette.algorithm.scheduler;

/**
 * What the scheduler knows of the workers' own optimizers.
 *
 * @param peakRate the highest learning rate; NaN unless a step moves each parameter by about that
 *     rate, and learns from the tokens that it reports
 * @param mostWeight the cap on the sum of all weights in flight. It is below {@link
 *     Constants#MOST_WEIGHT} if the learning rate already grows with the number of workers
 * @param longRounds whether the run may take {@link LongRounds}
 */
public record OptimizerLimits(double peakRate, double mostWeight, boolean longRounds) {}
