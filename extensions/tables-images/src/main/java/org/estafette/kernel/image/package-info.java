/** The kernels of convolutions, pooling and group norm, scalar and vectorised. */
@NullMarked
package org.estafette.kernel.image;

import org.jspecify.annotations.NullMarked;
