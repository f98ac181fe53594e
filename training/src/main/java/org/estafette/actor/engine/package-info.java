/**
 * Who computes a step. {@link org.estafette.actor.engine.Engine} is all that the rest of a run
 * knows of it.
 */
@NullMarked
package org.estafette.actor.engine;

import org.jspecify.annotations.NullMarked;
