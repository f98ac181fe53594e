/**
 * Data: datasets split into shards, one or more per worker, and batches drawn from them by counter,
 * so that (seed, shard, step) alone decides a batch.
 *
 * <p>Allowed here: bytes and numbers passed in. Not allowed: files, sockets, clocks, unseeded
 * randomness.
 */
@NullMarked
package org.estafette.algorithm.data;

import org.jspecify.annotations.NullMarked;
