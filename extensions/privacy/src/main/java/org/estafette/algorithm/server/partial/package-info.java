/**
 * Workers that share all but some personal tensors with their server. Each wraps an ordinary
 * worker.
 *
 * <p>Allowed here: servers and their workers, codecs. Not allowed: drivers, clocks.
 */
@NullMarked
package org.estafette.algorithm.server.partial;

import org.jspecify.annotations.NullMarked;
