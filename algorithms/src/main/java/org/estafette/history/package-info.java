/**
 * The history of a run, which records when each push was sent, lost, received, applied or refused,
 * and the checker that verifies it against Estafette's guarantees.
 *
 * <p>Allowed here: names and decisions of participants, vectors. Not allowed: clocks, files, the
 * simulator, anything that takes part in a run.
 */
@NullMarked
package org.estafette.history;

import org.jspecify.annotations.NullMarked;
