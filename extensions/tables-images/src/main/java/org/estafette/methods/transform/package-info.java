/**
 * Data transforms that move the features of rows and images, at random or towards a higher loss.
 */
@NullMarked
package org.estafette.methods.transform;

import org.jspecify.annotations.NullMarked;
