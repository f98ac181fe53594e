/** Inner optimizers and sources of gradients from papers. */
@NullMarked
package org.estafette.methods.train;

import org.jspecify.annotations.NullMarked;
