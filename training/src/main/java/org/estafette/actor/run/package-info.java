/**
 * Puts a run together, the same for simulations and for clusters: {@link
 * org.estafette.actor.run.RunInputs} are opened and planned, {@link
 * org.estafette.actor.run.MachinePlanner} fits the plan into memory, and {@link
 * org.estafette.actor.run.RunBuilder} builds its parts. The run's clock and checkpoints are here
 * too.
 */
@NullMarked
package org.estafette.actor.run;

import org.jspecify.annotations.NullMarked;
