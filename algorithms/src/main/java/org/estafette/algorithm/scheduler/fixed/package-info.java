/**
 * A roster of whole steps, and weights by fixed formulas, among them those of the published
 * methods. They serve every run without weights by agreement, behind {@link
 * org.estafette.algorithm.scheduler.Scheduler}: runs that name them, runs without tuning, those of
 * most extensions, and those with merging that the user has chosen.
 *
 * <p>Allowed here: the scheduler's types, pace. Not allowed: servers, peers, clocks.
 */
@NullMarked
package org.estafette.algorithm.scheduler.fixed;

import org.jspecify.annotations.NullMarked;
