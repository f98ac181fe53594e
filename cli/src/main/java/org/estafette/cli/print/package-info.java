/**
 * What a run prints, from its header to its summary. Begin with {@code ProgressPrinter} and {@code
 * SummaryPrinter}.
 *
 * <p>Allowed here: a run's settings and results, the display of {@code progress}. Not allowed:
 * commands and their options.
 */
@NullMarked
package org.estafette.cli.print;

import org.jspecify.annotations.NullMarked;
