/**
 * The history of a run on disk: one file per process with what it saw of each update, and the check
 * of all files together.
 *
 * <p>Allowed here: files, events of {@code org.estafette.history}, the thread that writes. Not
 * allowed: actors, the tensor channel, anything that decides how a run goes.
 */
@NullMarked
package org.estafette.training.history;

import org.jspecify.annotations.NullMarked;
