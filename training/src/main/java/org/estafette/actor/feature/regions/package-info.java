/** Regions: groups of workers with a server of their own. */
@NullMarked
package org.estafette.actor.feature.regions;

import org.jspecify.annotations.NullMarked;
