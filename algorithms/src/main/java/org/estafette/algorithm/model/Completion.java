package org.estafette.algorithm.model;

/**
 * A continuation that was drawn from a model.
 *
 * @param tokens at least one; the last is the stop token if it has ended
 * @param logProbabilities of each token at the temperature of the draw, over the whole vocabulary
 * @param ended false if it was cut off
 */
public record Completion(int[] tokens, float[] logProbabilities, boolean ended) {}
