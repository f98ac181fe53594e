/**
 * Graphs and what they do to averaging.
 *
 * <p>Contains: graphs, mixing matrices, trees, as plain values. Must not use: anything else of
 * Estafette, clocks, threads, sockets, files, loggers, unseeded randomness.
 */
@NullMarked
package org.estafette.topology;

import org.jspecify.annotations.NullMarked;
