/** The sampler of the PyTorch engine. */
@NullMarked
package org.estafette.bench.sampling;

import org.jspecify.annotations.NullMarked;
