/**
 * Small simulated runs under random faults, each generated from a seed and checked against the
 * guarantees.
 *
 * <p>Allowed here: the simulator, faults, the history's checker. Not allowed: clocks, files, what a
 * command line prints.
 */
@NullMarked
package org.estafette.lab.chaos;

import org.jspecify.annotations.NullMarked;
