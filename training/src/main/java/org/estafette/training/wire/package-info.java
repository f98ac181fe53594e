/**
 * The format of messages between nodes: control messages are sent as CBOR through Akka, updates
 * through the tensor channel as a small binary head and a tensor.
 *
 * <p>Allowed here: the messages of the algorithms, endpoints. Not allowed: actors' behaviour.
 */
@NullMarked
package org.estafette.training.wire;

import org.jspecify.annotations.NullMarked;
