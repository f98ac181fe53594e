/**
 * What every run has, with a server or without: one {@link RunCoordinator} admits its workers,
 * assigns its samples, and says when it is over.
 *
 * <p>Allowed here: the ledger of samples, and the scheduler's work. Not allowed: tensors, servers,
 * peers, the forms of checkpoints, clocks.
 */
@NullMarked
package org.estafette.algorithm.coordinator;

import org.jspecify.annotations.NullMarked;
