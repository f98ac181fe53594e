/**
 * Checks that need the vectors of a simulated run with a server: the replay of its updates, and the
 * balance of error feedback.
 *
 * <p>Allowed here: histories, vectors, outer optimizers (for the replay). Not allowed: clocks,
 * files, the simulator, anything that takes part in a run.
 */
@NullMarked
package org.estafette.lab.history;

import org.jspecify.annotations.NullMarked;
