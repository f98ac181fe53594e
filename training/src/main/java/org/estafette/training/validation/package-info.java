/**
 * Measures a run's model on held-out data and samples text from it, in real and in simulated runs.
 * For a fine-tune it also compares the model with the untrained one, and keeps the best.
 */
@NullMarked
package org.estafette.training.validation;

import org.jspecify.annotations.NullMarked;
