/** Reads CIFAR-10. */
@NullMarked
package org.estafette.format.data.image;

import org.jspecify.annotations.NullMarked;
