/**
 * Faults as values: plans, written by hand or generated from a seed, their effect on each message,
 * and the events that report them. The simulator and the nodes of a cluster inject them.
 *
 * <p>Allowed here: names of participants, pure functions of (seed, counter). Not allowed: clocks,
 * threads, sockets, files, participants.
 */
@NullMarked
package org.estafette.fault;

import org.jspecify.annotations.NullMarked;
