/**
 * What the tasks of {@code train --job} learn from their run's folder and their scheduler.
 *
 * <p>Allowed here: files, the environment, settings. Not allowed: starting a node or a coordinator.
 */
@NullMarked
package org.estafette.cli.job;

import org.jspecify.annotations.NullMarked;
