/**
 * Workers as actors, each with its own training thread: registration, local steps, the exchange
 * with a server or with neighbours.
 *
 * <p>Allowed here: Akka, participants of {@code org.estafette.algorithm}, the tensor port. Not
 * allowed: the server's side, joining a cluster.
 */
@NullMarked
package org.estafette.actor.worker;

import org.jspecify.annotations.NullMarked;
