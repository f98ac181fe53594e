package org.estafette.algorithm.train;

import org.estafette.algorithm.model.Score;

/**
 * A score on validation data, and how much of the data it covers.
 *
 * @param score the mean over the tokens
 * @param batches that were used
 * @param tokens that were predicted, or rows that were classified
 * @param available tokens or rows in all of the validation data
 */
public record Measurement(Score score, long batches, long tokens, long available) {}
