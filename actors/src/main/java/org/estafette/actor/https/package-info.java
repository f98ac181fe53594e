/**
 * Both ends of the gateway's TLS port: who may connect, how much, and the requests and WebSockets.
 *
 * <p>Allowed here: HTTP and TLS. Not allowed: knowing what the bytes mean.
 */
@NullMarked
package org.estafette.actor.https;

import org.jspecify.annotations.NullMarked;
