/**
 * Describes a run's model ({@link org.estafette.actor.model.ModelSpec}), and finds its stored
 * weights and initial values. Engines compute it.
 */
@NullMarked
package org.estafette.actor.model;

import org.jspecify.annotations.NullMarked;
