/**
 * Normalizing flows with frozen weights: exactly invertible maps between rows and latent vectors.
 * They compute on the host, in float64.
 */
@NullMarked
package org.estafette.methods.flow;

import org.jspecify.annotations.NullMarked;
