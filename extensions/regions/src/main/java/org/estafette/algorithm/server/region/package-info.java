/**
 * A region's own server, which merges its workers' pushes and is itself a worker of the global one.
 *
 * <p>Allowed here: servers and their workers. Not allowed: drivers, clocks.
 */
@NullMarked
package org.estafette.algorithm.server.region;

import org.jspecify.annotations.NullMarked;
