package org.estafette.actor.https;

import java.net.InetAddress;

/**
 * Somebody who has shown a valid invitation.
 *
 * @param invitation its public id, which may be logged
 * @param address where the connection comes from; that of a router or proxy if there is one
 */
public record Caller(String invitation, InetAddress address) {}
