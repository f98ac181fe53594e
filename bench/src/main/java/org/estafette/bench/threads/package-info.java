/** Measures how well a training step divides among threads. */
@NullMarked
package org.estafette.bench.threads;

import org.jspecify.annotations.NullMarked;
