/**
 * Decides what kind of run this is, before anything is built. {@link
 * org.estafette.training.plan.Planner} turns settings and facts into a {@link
 * org.estafette.training.plan.RunPlan}, or refuses them.
 *
 * <p>Allowed here: configuration and methods. Not allowed: files, devices, data.
 */
@NullMarked
package org.estafette.training.plan;

import org.jspecify.annotations.NullMarked;
