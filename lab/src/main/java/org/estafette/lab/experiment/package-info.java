/**
 * Reproductions of published comparisons of decentralised methods. Each yields tables, curves and a
 * verdict on the paper's claims.
 *
 * <p>Allowed here: tasks, methods, the simulators, claims with their margins. Not allowed: files,
 * pages, clocks, threads; the caller stores and displays the results.
 */
@NullMarked
package org.estafette.lab.experiment;

import org.jspecify.annotations.NullMarked;
