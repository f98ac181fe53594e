package org.estafette.algorithm.reward;

import org.estafette.algorithm.model.Completion;

/**
 * Tokens that the model has written after a context.
 *
 * @param advantages one for each token
 */
public record ScoredTurn(int[] context, Completion completion, double[] advantages) {}
