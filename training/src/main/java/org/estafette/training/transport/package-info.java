/**
 * A node's port for tensors: updates are sent through the tensor channel and delivered to the
 * participant that they are addressed to.
 *
 * <p>Allowed here: the tensor channel, calls to {@code wire}, injected faults. Not allowed: codecs,
 * control messages, what an update means.
 */
@NullMarked
package org.estafette.training.transport;

import org.jspecify.annotations.NullMarked;
