/** Losses for classifiers whose workers have unequal data. */
@NullMarked
package org.estafette.methods.loss;

import org.jspecify.annotations.NullMarked;
