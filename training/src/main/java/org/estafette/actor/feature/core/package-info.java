/** A core: a smaller model inside the full one, which weak workers can train alone. */
@NullMarked
package org.estafette.actor.feature.core;

import org.jspecify.annotations.NullMarked;
