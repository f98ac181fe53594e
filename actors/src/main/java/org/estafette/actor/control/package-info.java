/**
 * Run control: pausing and resuming, timers that stop during a pause, and live configuration
 * changes.
 *
 * <p>Allowed here: Akka, control messages, the monitor. Not allowed: where the model comes from,
 * local steps, joining a cluster.
 */
@NullMarked
package org.estafette.actor.control;

import org.jspecify.annotations.NullMarked;
