/**
 * The training of a mixture of paths. It reaches a run through three classes: {@code SharedModules}
 * is the server's model, and {@code PathTrainer} and {@code PathWorker} drop what a worker has kept
 * of its former path.
 *
 * <p>Allowed here: models, data, outer optimizers, and what servers and trainers offer. Not
 * allowed: drivers, clocks.
 */
@NullMarked
package org.estafette.algorithm.path.modules;

import org.jspecify.annotations.NullMarked;
