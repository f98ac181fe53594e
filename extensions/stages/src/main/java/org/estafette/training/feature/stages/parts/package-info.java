/** The parts of a run with stages: the divided model, its costs and its memory. */
@NullMarked
package org.estafette.training.feature.stages.parts;

import org.jspecify.annotations.NullMarked;
