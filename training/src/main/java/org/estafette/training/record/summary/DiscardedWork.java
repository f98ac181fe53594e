package org.estafette.training.record.summary;

/**
 * Training in rounds that were later discarded.
 *
 * @param steps local steps
 * @param tokens tokens
 */
public record DiscardedWork(long steps, long tokens) {}
