package org.estafette.algorithm.train;

import org.estafette.algorithm.model.Score;

/**
 * A score on validation data, and how much of the data it covers.
 *
 * @param score the mean over the terms
 * @param batches that were used
 * @param tokens that were read, without padding, or rows that were classified
 * @param available tokens or rows in all of the validation data
 * @param counted those of the tokens that count in the loss
 * @param terms of which the loss is the mean: the counted tokens, or pairs of preferences
 */
public record Measurement(
    Score score, long batches, long tokens, long available, long counted, long terms) {}
