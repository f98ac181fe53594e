/**
 * Decides who gets which of the samples that workers share, so that each enters the model once.
 *
 * <p>A run's coordinator keeps a {@link SampleLedger}. Its {@link SampleQueue} knows which samples
 * are unassigned, and a {@link Dealing} chooses among them: the queue itself assigns in order,
 * {@link Stretches} keeps each worker in one part of the data, and {@link LoopSamples} follows a
 * script's loops.
 *
 * <p>Allowed here: the scheduler's work, shard choices, step numbers. Not allowed: servers, peers,
 * the forms of checkpoints, clocks.
 */
@NullMarked
package org.estafette.algorithm.ledger;

import org.jspecify.annotations.NullMarked;
