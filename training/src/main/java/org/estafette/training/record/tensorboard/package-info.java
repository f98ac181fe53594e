/**
 * A run's progress as event files for TensorBoard.
 *
 * <p>Allowed here: the two formats involved (records with checksums, a protocol buffer), metrics.
 * Not allowed: Akka, clocks (times are passed in), a library for either format: it would be larger
 * than the rest of the program.
 */
@NullMarked
package org.estafette.training.record.tensorboard;

import org.jspecify.annotations.NullMarked;
