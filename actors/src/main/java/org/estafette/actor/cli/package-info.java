/** How another module adds a command. The command line itself is in {@code org.estafette.cli}. */
@NullMarked
package org.estafette.actor.cli;

import org.jspecify.annotations.NullMarked;
