/**
 * Nodes and how they form a cluster: bootstrap, joining, leaving, downing, failover of the server,
 * and the management of each node. There is one {@link org.estafette.actor.cluster.Node}; a new way
 * to take part is a new {@link org.estafette.actor.cluster.Role}.
 *
 * <p>Allowed here: all that a node consists of. Not allowed: what an algorithm decides, the command
 * line.
 */
@NullMarked
package org.estafette.actor.cluster;

import org.jspecify.annotations.NullMarked;
