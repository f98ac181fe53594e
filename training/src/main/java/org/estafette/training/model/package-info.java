/**
 * Describes a run's model ({@link org.estafette.training.model.ModelSpec}), and finds its stored
 * weights and initial values. Engines compute it.
 */
@NullMarked
package org.estafette.training.model;

import org.jspecify.annotations.NullMarked;
