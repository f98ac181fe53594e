/**
 * A mixture of paths (DiPaCo, arXiv 2403.10616): a model is divided into levels, each level has
 * alternative modules, and a path picks one module per level. A router sends each document to one
 * path, and a worker trains one path at a time, as an ordinary dense model.
 *
 * <p>Paths reach a run through three classes: {@link org.estafette.algorithm.path.SharedModules} is
 * the server's model, and {@link org.estafette.algorithm.path.PathTrainer} and {@link
 * org.estafette.algorithm.path.PathWorker} drop what a worker has kept of its former path.
 *
 * <p>Allowed here: models, data, outer optimizers, and what servers and trainers offer. Not
 * allowed: drivers, clocks.
 */
@NullMarked
package org.estafette.algorithm.path;

import org.jspecify.annotations.NullMarked;
