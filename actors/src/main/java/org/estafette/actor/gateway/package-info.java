/**
 * Guests: nodes that only dial out, and are no members of the cluster. Their workers have stand-ins
 * at the gateway, and their control messages and tensors travel through two WebSockets.
 *
 * <p>Allowed here: both ends of that link. Not allowed: deciding anything about training.
 *
 * <p>The run actor takes a {@code StandIn} for the guest's worker, and the worker takes a {@code
 * RunProxy} for the run actor. Both last exactly as long as one {@code SocketLink}. So no message
 * is lost within a link, and after a new one the workers register again, as after a failover.
 *
 * <p>A guest names neither actors nor addresses, and speaks only for its own workers. {@code
 * ControlCodec} passes every control message that names its sender's slot, so a new one needs no
 * code there. Frames of guests have a pool of their own, so that a slow upload does not keep a fast
 * worker from a buffer. Unlike Aeron, the HTTP libraries allocate for each piece of 64 KiB.
 */
@NullMarked
package org.estafette.actor.gateway;

import org.jspecify.annotations.NullMarked;
