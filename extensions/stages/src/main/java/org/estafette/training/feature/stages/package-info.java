/** The parts of a run with stages: the divided model, its costs, its memory and its files. */
@NullMarked
package org.estafette.training.feature.stages;

import org.jspecify.annotations.NullMarked;
