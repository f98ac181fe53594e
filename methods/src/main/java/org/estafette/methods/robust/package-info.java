/**
 * Aggregation rules that tolerate faulty workers: coordinate-wise median and trimmed mean (Yin et
 * al., arXiv 1803.01498), Krum and multi-Krum (Blanchard et al., NeurIPS 2017), and the radial
 * mean.
 *
 * <p>In a test with a logistic regression, one of eight workers flips its signs or labels, or
 * scales its pushes by 100. The rules keep the loss within 10 % of an honest run's, and for scaled
 * pushes so does clipping at twice the median. The plain mean fails on flipped signs and on early
 * scaling.
 */
@NullMarked
package org.estafette.methods.robust;

import org.jspecify.annotations.NullMarked;
