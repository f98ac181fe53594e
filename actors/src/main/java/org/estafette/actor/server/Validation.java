package org.estafette.actor.server;

import org.estafette.algorithm.model.Score;
import org.jspecify.annotations.Nullable;

/**
 * The result of a validation.
 *
 * @param sample generated text; null if there is none
 */
record Validation(Score score, @Nullable String sample) {}
