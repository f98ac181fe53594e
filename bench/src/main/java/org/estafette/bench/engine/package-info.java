/** Compares the PyTorch engine with the built-in one and with TRL, and times its exchanges. */
@NullMarked
package org.estafette.bench.engine;

import org.jspecify.annotations.NullMarked;
