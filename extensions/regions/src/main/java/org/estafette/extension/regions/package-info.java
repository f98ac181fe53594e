/** The services by which the core finds regions. */
@NullMarked
package org.estafette.extension.regions;

import org.jspecify.annotations.NullMarked;
