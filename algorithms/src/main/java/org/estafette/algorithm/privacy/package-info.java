/**
 * Privacy of those whose data a worker trains on: differential privacy for whole workers, and
 * pushes that only their sum reveals.
 *
 * <p>Allowed here: vectors, numbers, keys that are passed in. Not allowed: keys that are made here.
 */
@NullMarked
package org.estafette.algorithm.privacy;

import org.jspecify.annotations.NullMarked;
