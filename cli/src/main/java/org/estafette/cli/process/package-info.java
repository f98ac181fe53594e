/**
 * How a command's process ends, and how it starts and watches others. Begin with {@code ExitStatus}
 * and {@code ChildJvm}.
 *
 * <p>Allowed here: signals, child processes, settings. Not allowed: commands and their options.
 */
@NullMarked
package org.estafette.cli.process;

import org.jspecify.annotations.NullMarked;
