/** Learning from rewards with many seeds, on a suite of tasks. */
@NullMarked
package org.estafette.bench.seeds;

import org.jspecify.annotations.NullMarked;
