/**
 * Hosts: actors that hold a part of the model for the run, such as a stage or some modules. They
 * register with the coordinator, and exchange packets with it and with each other.
 *
 * <p>Allowed here: registration, losses and the delivery of packets. Not allowed: knowing what a
 * packet means.
 */
@NullMarked
package org.estafette.actor.host;

import org.jspecify.annotations.NullMarked;
