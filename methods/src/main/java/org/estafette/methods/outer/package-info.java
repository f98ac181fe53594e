/** The server optimizers of federated learning. */
@NullMarked
package org.estafette.methods.outer;

import org.jspecify.annotations.NullMarked;
