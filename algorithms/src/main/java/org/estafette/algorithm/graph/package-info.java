/**
 * The graphs that a configuration or the command {@code topology} can name. The graphs themselves,
 * and what they do to averaging, are in {@code org.estafette.topology}.
 */
@NullMarked
package org.estafette.algorithm.graph;

import org.jspecify.annotations.NullMarked;
