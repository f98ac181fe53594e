/**
 * Finds the addresses of a cluster's nodes (from a list, a file, DNS or Kubernetes) and checks what
 * listens at an address.
 *
 * <p>Allowed here: sockets, DNS, Akka's discovery. Not allowed: runs, nodes, our own HTTP
 * endpoints.
 */
@NullMarked
package org.estafette.actor.discovery;

import org.jspecify.annotations.NullMarked;
