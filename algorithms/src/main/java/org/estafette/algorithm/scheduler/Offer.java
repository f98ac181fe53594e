package org.estafette.algorithm.scheduler;

/**
 * The roster's choice of a worker's next round.
 *
 * @param shared whether it is part of the common round
 * @param reason for logs and histories
 */
public record Offer(Work work, boolean shared, String reason) {}
