/**
 * The display of a run's or a node's progress: one line that is updated in a terminal, plain lines
 * elsewhere.
 *
 * <p>Allowed here: progress points, what workers report, streams and clocks that are passed in. Not
 * allowed: Akka, configuration, anything that decides how a run goes.
 */
@NullMarked
package org.estafette.cli.progress;

import org.jspecify.annotations.NullMarked;
