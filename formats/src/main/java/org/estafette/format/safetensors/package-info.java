/**
 * Reads and writes tensors in the safetensors format, in one file or in shards.
 *
 * <p>Allowed here: files, Jackson and {@code org.estafette.memory}. Not allowed: what the tensors
 * mean.
 */
@NullMarked
package org.estafette.format.safetensors;

import org.jspecify.annotations.NullMarked;
