/**
 * The random quadratics on which decentralised methods are compared: one least-squares function per
 * worker, with a known optimum, a chosen heterogeneity and a chosen condition, in float64.
 *
 * <p>Allowed here: functions, their gradients, noise and exact optima. Not allowed: methods,
 * graphs, drivers.
 */
@NullMarked
package org.estafette.lab.quadratic;

import org.jspecify.annotations.NullMarked;
