/**
 * The weights that earlier releases chose, and the fixed weight of the published methods. They
 * serve released settings and resumed runs behind {@link
 * org.estafette.algorithm.scheduler.Scheduler}, and are frozen: new runs do not get them unless
 * their settings name them.
 *
 * <p>Allowed here: the scheduler's types, pace. Not allowed: servers, peers, clocks.
 */
@NullMarked
package org.estafette.algorithm.legacy;

import org.jspecify.annotations.NullMarked;
