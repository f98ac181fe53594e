/**
 * Lays out graphs and draws them as SVG or as text for a terminal.
 *
 * <p>Contains: layouts and text. Must not use: files, terminals, graph metrics.
 */
@NullMarked
package org.estafette.topology.draw;

import org.jspecify.annotations.NullMarked;
