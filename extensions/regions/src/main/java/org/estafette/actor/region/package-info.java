/** The servers of regions in a cluster, and the part of the run's actor that admits them. */
@NullMarked
package org.estafette.actor.region;

import org.jspecify.annotations.NullMarked;
