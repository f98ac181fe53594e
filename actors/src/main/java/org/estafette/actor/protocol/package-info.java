/**
 * The control messages between the nodes of a run. Those marked {@link ControlMessage} are sent as
 * CBOR, and a change to one needs a new {@link org.estafette.training.wire.Protocol#VERSION}.
 *
 * <p>Allowed here: records of plain values, actor references, endpoints of the tensor channel. Not
 * allowed: behaviour.
 */
@NullMarked
package org.estafette.actor.protocol;

import org.jspecify.annotations.NullMarked;
