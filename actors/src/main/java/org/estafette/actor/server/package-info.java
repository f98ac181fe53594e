/**
 * The central actor of a run: it registers workers, schedules validations and checkpoints, and ends
 * the run. The model comes from the parameter server, or without one from the workers.
 *
 * <p>Allowed here: Akka, participants of {@code org.estafette.algorithm}, checkpoints. Not allowed:
 * local steps, joining a cluster, HTTP.
 */
@NullMarked
package org.estafette.actor.server;

import org.jspecify.annotations.NullMarked;
