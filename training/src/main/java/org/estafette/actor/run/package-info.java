/** How a user replaces server and workers. Runs are built in {@code org.estafette.training.run}. */
@NullMarked
package org.estafette.actor.run;

import org.jspecify.annotations.NullMarked;
