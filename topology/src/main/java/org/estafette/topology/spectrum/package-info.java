/**
 * What a graph does to averaging, in numbers: eigenvalues, gaps, effective neighbours, the best
 * rate on a noisy quadratic, and how quickly relayed delays mix.
 *
 * <p>Contains: linear algebra over graphs and mixing matrices. Must not use: algorithms, drawing,
 * advice.
 */
@NullMarked
package org.estafette.topology.spectrum;

import org.jspecify.annotations.NullMarked;
