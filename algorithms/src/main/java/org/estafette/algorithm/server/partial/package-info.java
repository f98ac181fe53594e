/**
 * Workers that share only a part of the model with their server: a path, or all but some personal
 * tensors. Each wraps an ordinary worker.
 *
 * <p>Allowed here: servers and their workers, codecs. Not allowed: drivers, clocks.
 */
@NullMarked
package org.estafette.algorithm.server.partial;

import org.jspecify.annotations.NullMarked;
