package org.estafette.algorithm.scheduler;

/**
 * One worker's part in a synchronous round.
 *
 * @param tokens that its work has
 * @param size by which a plain mean would weigh it, relative to the others
 * @param ownData whether nobody else has its data
 */
public record Contribution(Work work, double tokens, double size, boolean ownData) {}
