/** Names that released programs use. Runs are built in {@code org.estafette.training.run}. */
@NullMarked
package org.estafette.actor.run;

import org.jspecify.annotations.NullMarked;
