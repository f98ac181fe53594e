/**
 * Whether a model has learned its task: it answers held-out questions, and a score judges the
 * answers. Both {@code evaluate --score} and a run's validation use it.
 */
@NullMarked
package org.estafette.training.score;

import org.jspecify.annotations.NullMarked;
