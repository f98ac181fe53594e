/**
 * The analysis behind {@code estafette topology}: computed once, shown as text or JSON.
 *
 * <p>Allowed here: graphs and their descriptions. Not allowed: options, files, runs.
 */
@NullMarked
package org.estafette.cli.topology;

import org.jspecify.annotations.NullMarked;
