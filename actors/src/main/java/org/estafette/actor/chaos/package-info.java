/**
 * Executes a fault plan in a real run: sends each fault to the affected nodes when it is due, and
 * records its effect.
 *
 * <p>Allowed here: fault plans, control messages. Not allowed: joining a cluster. Nothing that
 * trains depends on this package.
 */
@NullMarked
package org.estafette.actor.chaos;

import org.jspecify.annotations.NullMarked;
