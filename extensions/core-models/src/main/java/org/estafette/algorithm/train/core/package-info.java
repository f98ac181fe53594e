/** Trainers of a core model, alone or in turn with the full one. */
@NullMarked
package org.estafette.algorithm.train.core;

import org.jspecify.annotations.NullMarked;
