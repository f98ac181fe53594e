/**
 * Hosts: actors that hold a part of the model for an extension, beside the workers. They register
 * with the coordinator, and exchange packets with it and with each other.
 *
 * <p>Allowed here: registration, losses and the delivery of packets. Not allowed: knowing what a
 * packet means.
 */
@NullMarked
package org.estafette.actor.host;

import org.jspecify.annotations.NullMarked;
