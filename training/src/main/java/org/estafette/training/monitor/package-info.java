/**
 * The live state of a run and the commands that it accepts: metrics, status, statistics per worker,
 * topology, history. HTTP, the command line and the dashboard all use this package.
 *
 * <p>Allowed here: records that become JSON, metrics, decisions of participants. Not allowed: Akka,
 * HTTP, files, clocks (times are passed in), anything that decides how a run goes.
 */
@NullMarked
package org.estafette.training.monitor;

import org.jspecify.annotations.NullMarked;
