/**
 * The commands that prepare this machine: {@code engine}, {@code cache}, {@code compile} and {@code
 * classpath}.
 *
 * <p>Allowed here: the cache, installations, questions to the user. Not allowed: starting or
 * joining a run.
 */
@NullMarked
package org.estafette.cli.setup;

import org.jspecify.annotations.NullMarked;
