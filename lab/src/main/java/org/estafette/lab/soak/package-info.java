/**
 * Tests a run of real processes under random faults: the plan of disturbances, their execution, and
 * the verdict.
 *
 * <p>Allowed here: processes of this machine, the management of a run, run folders. Not allowed:
 * actors, the channel, anything that takes part in a run: the test observes from outside.
 */
@NullMarked
package org.estafette.lab.soak;

import org.jspecify.annotations.NullMarked;
