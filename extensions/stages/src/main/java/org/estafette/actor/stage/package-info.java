/**
 * Chains of stages in a real run: the thread that computes a stage, and the coordinator's side,
 * which forms chains and replaces what they lose.
 *
 * <p>Allowed here: running the objects of {@code algorithm.stage}. Not allowed: schedules and
 * arithmetic.
 */
@NullMarked
package org.estafette.actor.stage;

import org.jspecify.annotations.NullMarked;
