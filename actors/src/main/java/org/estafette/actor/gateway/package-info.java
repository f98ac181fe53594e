/**
 * Guests: nodes that only dial out, and are no members of the cluster. Their workers have stand-ins
 * at the gateway, and their control messages and tensors travel through two WebSockets.
 *
 * <p>Allowed here: both ends of that link. Not allowed: deciding anything about training.
 */
@NullMarked
package org.estafette.actor.gateway;

import org.jspecify.annotations.NullMarked;
