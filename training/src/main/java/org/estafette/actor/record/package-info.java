/**
 * The summary of a run, which is part of the API. The run's files are written in {@code
 * org.estafette.training.record}.
 */
@NullMarked
package org.estafette.actor.record;

import org.jspecify.annotations.NullMarked;
