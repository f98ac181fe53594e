/** A job with a hundred nodes, and one whose tasks keep failing. */
@NullMarked
package org.estafette.bench.nodes;

import org.jspecify.annotations.NullMarked;
