/**
 * The command line: commands, exit statuses, and the output during a run.
 *
 * <p>Allowed here: everything of the modules below, except Akka. Only the commands of other modules
 * ({@link org.estafette.actor.cli.CommandProvider}) depend on this package.
 */
@NullMarked
package org.estafette.cli;

import org.jspecify.annotations.NullMarked;
