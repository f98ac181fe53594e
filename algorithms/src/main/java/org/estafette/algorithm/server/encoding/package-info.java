/**
 * Compresses what a server and its workers exchange. {@link EncodingWorker} wraps a worker and
 * {@link EncodingServer} a server, so that neither has to know of codecs.
 *
 * <p>Allowed here: servers and their workers, codecs. Not allowed: drivers, clocks.
 */
@NullMarked
package org.estafette.algorithm.server.encoding;

import org.jspecify.annotations.NullMarked;
