/** Generated images, what is known of CIFAR-10, and a convolutional network. */
@NullMarked
package org.estafette.algorithm.image;

import org.jspecify.annotations.NullMarked;
