/** A core: a smaller model inside the full one, which weak workers can train alone. */
@NullMarked
package org.estafette.training.feature.core;

import org.jspecify.annotations.NullMarked;
