/**
 * A node's port for tensors: updates are sent through the tensor channel and delivered to the
 * participant that they are addressed to.
 *
 * <p>Allowed here: the tensor channel, the encoding of updates, injected faults. Not allowed:
 * control messages, what an update means.
 */
@NullMarked
package org.estafette.actor.transport;

import org.jspecify.annotations.NullMarked;
