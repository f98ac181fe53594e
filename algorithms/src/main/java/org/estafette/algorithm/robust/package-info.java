/**
 * Aggregation rules, including ones that tolerate faulty workers: coordinate-wise median and
 * trimmed mean (Yin et al., arXiv 1803.01498), Krum and multi-Krum (Blanchard et al., NeurIPS
 * 2017).
 *
 * <p>Allowed here: flat vectors and outer optimizers. Not allowed: messages, time, who sent what.
 */
@NullMarked
package org.estafette.algorithm.robust;

import org.jspecify.annotations.NullMarked;
