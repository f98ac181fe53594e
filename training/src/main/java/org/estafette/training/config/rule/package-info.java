/**
 * The rules that choose values for the keys that the user left open, from the model, the data and
 * the machine. Begin with {@link Rule}; {@link AllRules} gives their order, and {@link Tuning}
 * decides whether those of docs/tuning.md apply.
 *
 * <p>May use {@code setting}, {@code key}, {@code section} and {@code reference}. A rule reads no
 * file: it sees only a {@link Draft}.
 */
@NullMarked
package org.estafette.training.config.rule;

import org.jspecify.annotations.NullMarked;
