/**
 * Aggregation rules that tolerate faulty workers: coordinate-wise median and trimmed mean (Yin et
 * al., arXiv 1803.01498), Krum and multi-Krum (Blanchard et al., NeurIPS 2017), and the radial
 * mean.
 */
@NullMarked
package org.estafette.methods.robust;

import org.jspecify.annotations.NullMarked;
