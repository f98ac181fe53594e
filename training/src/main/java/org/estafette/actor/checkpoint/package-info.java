/**
 * Names that released programs use. Checkpoints are stored in {@code
 * org.estafette.training.checkpoint}.
 */
@NullMarked
package org.estafette.actor.checkpoint;

import org.jspecify.annotations.NullMarked;
