/** A mixture of paths: its router, its modules and their servers. */
@NullMarked
package org.estafette.training.feature.paths;

import org.jspecify.annotations.NullMarked;
