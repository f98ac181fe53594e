/**
 * Low-rank adapters (LoRA): small matrices that are trained in place of a model's own.
 *
 * <p>Allowed here: any model with its layout. Not allowed: the architecture of a model, files.
 */
@NullMarked
package org.estafette.algorithm.model.lora;

import org.jspecify.annotations.NullMarked;
