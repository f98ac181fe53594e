/**
 * The checks of runs without a server that need whole vectors, beside those that every history
 * gets. A check relies only on a method's invariant, never on its code; the replay relies only on
 * its code.
 *
 * <p>Allowed here: messages, the inputs and outputs of methods, vectors. Not allowed: simulators,
 * clocks, files, and the inside of a participant.
 */
@NullMarked
package org.estafette.lab.history.peer;

import org.jspecify.annotations.NullMarked;
