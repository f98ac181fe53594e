/**
 * How updates meet: makes the server and the workers' participants of a plan, and counts their
 * memory. Features with a server of their own extend {@link
 * org.estafette.training.exchange.CentralExchange}.
 */
@NullMarked
package org.estafette.training.exchange;

import org.jspecify.annotations.NullMarked;
