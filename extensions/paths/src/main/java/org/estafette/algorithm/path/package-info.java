/**
 * A mixture of paths (DiPaCo, arXiv 2403.10616): a model is divided into levels, each level has
 * alternative modules, and a path picks one module per level. A router sends each document to one
 * path, and a worker trains one path at a time, as an ordinary dense model.
 *
 * <p>Allowed here: the router, and what checkpoints and validations need to read such a model. The
 * package {@code modules} trains it.
 */
@NullMarked
package org.estafette.algorithm.path;

import org.jspecify.annotations.NullMarked;
