package org.estafette.training.record.summary;

/** The local steps and tokens of rounds that were later discarded. */
public record DiscardedWork(long steps, long tokens) {}
