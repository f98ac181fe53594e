/**
 * Module servers in a real run: the host that holds some modules of the paths, and the
 * coordinator's side, which places the modules and notices losses.
 *
 * <p>Allowed here: running the objects of {@code algorithm.path}. Not allowed: workers and
 * checkpoints.
 */
@NullMarked
package org.estafette.actor.module;

import org.jspecify.annotations.NullMarked;
