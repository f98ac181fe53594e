/**
 * The command line: commands, exit statuses, and the output during a run.
 *
 * <p>Allowed here: everything else of the actors. Nothing depends on this package.
 */
@NullMarked
package org.estafette.actor.cli;

import org.jspecify.annotations.NullMarked;
