/**
 * The control messages between the nodes of a run, and which releases are compatible. Messages
 * marked {@link ControlMessage} are sent as CBOR: fields may be added, but never changed or
 * removed.
 *
 * <p>Allowed here: records of plain values, actor references, endpoints of the tensor channel. Not
 * allowed: behaviour.
 */
@NullMarked
package org.estafette.actor.protocol;

import org.jspecify.annotations.NullMarked;
