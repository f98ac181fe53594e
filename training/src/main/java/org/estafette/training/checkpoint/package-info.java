/**
 * Checkpoints on disk: tensors in the safetensors format, a manifest with checksums that is written
 * last, and a store that stays consistent after a crash at any point.
 *
 * <p>Allowed here: the Java platform, Jackson, {@code org.estafette.memory} and {@code
 * org.estafette.format}. Not allowed: Akka, and what the tensors mean.
 */
@NullMarked
package org.estafette.training.checkpoint;

import org.jspecify.annotations.NullMarked;
