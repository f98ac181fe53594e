package org.estafette.algorithm.scheduler;

/**
 * One worker's part in a synchronous round.
 *
 * @param tokens the tokens of all its steps
 * @param size its relative weight in a plain mean
 * @param ownData whether nobody else has its data
 */
public record Contribution(Work work, double tokens, double size, boolean ownData) {}
