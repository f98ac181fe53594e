/**
 * The roster and the weights that earlier releases chose, and the fixed weight of the published
 * methods. They are frozen, and serve every run without weights by agreement, behind {@link
 * org.estafette.algorithm.scheduler.Scheduler}. Besides runs that began with them or name them,
 * these are new runs without tuning, as from most configuration files, and those with tables,
 * images, privacy, regions, paths, stages, a core, or merging that the user has chosen.
 *
 * <p>Allowed here: the scheduler's types, pace. Not allowed: servers, peers, clocks.
 */
@NullMarked
package org.estafette.algorithm.legacy;

import org.jspecify.annotations.NullMarked;
