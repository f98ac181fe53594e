/**
 * Fault injection within one process: the effect of faults on the frames that this node sends and
 * on its workers' steps, and the places at which a test can crash the process. Without {@code
 * estafette.faults.enabled} and {@code estafette.halt-at} it costs only the check of a constant.
 *
 * <p>Allowed here: faults, frames of the tensor channel, a thread that delays frames. Not allowed:
 * actors, the files of fault plans.
 */
@NullMarked
package org.estafette.training.fault;

import org.jspecify.annotations.NullMarked;
