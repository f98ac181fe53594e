/**
 * The commands that use a stored model: {@code generate}, {@code evaluate}, {@code predict} and
 * {@code checkpoint}.
 *
 * <p>Allowed here: checkpoints, engines, data to measure with, and {@code manage} for asking a run
 * to save. Not allowed: starting or joining a run.
 */
@NullMarked
package org.estafette.cli.model;

import org.jspecify.annotations.NullMarked;
