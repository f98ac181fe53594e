/**
 * Values by key, each with its source and the reason for it, and their forms as text: HOCON files,
 * numbers and hidden secrets. Begin with {@link Settings}.
 *
 * <p>Uses no other part of {@code config}, and knows neither defaults nor ranges.
 */
@NullMarked
package org.estafette.training.config.setting;

import org.jspecify.annotations.NullMarked;
