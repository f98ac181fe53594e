/**
 * Puts a run together, the same for simulations and for clusters: {@link
 * org.estafette.training.run.RunInputs} are opened and planned, {@link
 * org.estafette.training.run.MachinePlanner} fits the plan into memory, and {@link
 * org.estafette.training.run.RunBuilder} builds its parts. The run's clock and checkpoints are here
 * too.
 */
@NullMarked
package org.estafette.training.run;

import org.jspecify.annotations.NullMarked;
