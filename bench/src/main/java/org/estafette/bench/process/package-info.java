/** Compares handing parameters to a user's training process with copying them. */
@NullMarked
package org.estafette.bench.process;

import org.jspecify.annotations.NullMarked;
