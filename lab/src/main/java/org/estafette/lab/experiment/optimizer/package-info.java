/**
 * What is claimed of the optimizers, schedules and gradient sources, one class per method, on small
 * problems in float64.
 *
 * <p>Allowed here: the algorithms, seeded randomness. Not allowed: hard-coded results.
 */
@NullMarked
package org.estafette.lab.experiment.optimizer;

import org.jspecify.annotations.NullMarked;
