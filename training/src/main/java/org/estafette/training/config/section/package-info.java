/**
 * A checked record for each section of a configuration. It declares its keys, with default, unit
 * and range. {@link CheckpointSection} is a short example, and {@link RunKeys} has the keys outside
 * of these sections.
 *
 * <p>May use {@code setting} and {@code key}. A record does not know the whole {@code RunConfig}.
 */
@NullMarked
package org.estafette.training.config.section;

import org.jspecify.annotations.NullMarked;
