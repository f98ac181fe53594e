/**
 * The live state of a run and the commands that it accepts: metrics, status, statistics per worker,
 * topology, history. HTTP, the command line and the dashboard all use this package.
 *
 * <p>May enter: records that become JSON, metrics, decisions of participants. May not enter: Akka,
 * HTTP, files, clocks (times are passed in), anything that decides how a run goes.
 */
@NullMarked
package org.estafette.actor.monitor;

import org.jspecify.annotations.NullMarked;
