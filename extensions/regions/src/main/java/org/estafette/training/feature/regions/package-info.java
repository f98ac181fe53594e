/** Regions: groups of workers with a server of their own. */
@NullMarked
package org.estafette.training.feature.regions;

import org.jspecify.annotations.NullMarked;
