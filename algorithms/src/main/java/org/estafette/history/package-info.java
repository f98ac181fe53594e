/**
 * The history of a run, which records when each push was sent, lost, received, applied or refused,
 * or without a server each message and round, and the checkers that verify it against Estafette's
 * guarantees.
 *
 * <p>Allowed here: names and decisions of participants, vectors. Not allowed: clocks, files, the
 * simulator, anything that takes part in a run.
 */
@NullMarked
package org.estafette.history;

import org.jspecify.annotations.NullMarked;
