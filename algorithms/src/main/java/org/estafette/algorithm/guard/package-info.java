/**
 * A server's statistics on pushes: typical norms and each worker's invalid pushes. They decide
 * which pushes are refused or clipped, and which workers are quarantined or marked as outliers.
 *
 * <p>Allowed here: numbers and vectors. Not allowed: messages, time, servers.
 *
 * <h2>Outliers</h2>
 *
 * Cosines are between running means of each worker's pushes as unit vectors (the newest weighs
 * 1/16) at 4096 coordinates drawn from the run's seed, or all of a smaller model. Each threshold
 * has a margin of two standard errors, 0.03 at 4096 coordinates. The list gives the lowest cosines
 * that were measured. A whole number in parentheses is the push at which the faulty worker was
 * marked.
 *
 * <ul>
 *   <li>conf/sim/mixture.conf, equal data, all honest: −0.02 with 4 workers, 0.02 with 8 in rounds.
 *       One of 8 with a flipped sign: −0.41 and −0.50 against −0.01 and 0.04 of the honest ones
 *       (11). Pushes scaled by 100, without the guard: honest 0.29 (5).
 *   <li>The same with 3, 4 and 8 workers on Dirichlet shards (0.1 and 0.05), all honest: −0.44,
 *       while the others disagree (−0.1 to −0.3).
 *   <li>A small GPT, 4 and 8 workers with different sources, all honest: −0.45, for some that agree
 *       with each other. Shuffled text and a flipped sign: −0.87 against 0.43 (11).
 *   <li>Logistic regression, 2 to 8 workers, 20 seeds, all honest: −0.88, from noise in only 10
 *       coordinates. Of 8, one with a flipped sign or wrong labels: −1 (11).
 * </ul>
 *
 * No honest worker was marked. None exceeded 2.3 times the typical norm, or 3.6 times alongside a
 * worker whose pushes were scaled by 100.
 */
@NullMarked
package org.estafette.algorithm.guard;

import org.jspecify.annotations.NullMarked;
