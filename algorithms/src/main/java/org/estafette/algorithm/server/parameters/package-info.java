/**
 * The memory of a server's model: its parameters, the copies that readers hold, and the parts that
 * different workers cover.
 *
 * <p>Allowed here: vectors, coverage. Not allowed: servers, workers.
 */
@NullMarked
package org.estafette.algorithm.server.parameters;

import org.jspecify.annotations.NullMarked;
