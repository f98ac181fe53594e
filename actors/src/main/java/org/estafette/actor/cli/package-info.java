/**
 * The command line: commands, exit statuses, and the output during a run.
 *
 * <p>Allowed here: everything else of the actors. Only the commands of other modules ({@link
 * org.estafette.actor.cli.CommandProvider}) depend on this package.
 */
@NullMarked
package org.estafette.actor.cli;

import org.jspecify.annotations.NullMarked;
