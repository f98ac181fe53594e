/**
 * How keys are declared and read. {@link Keys} lists those of a section, {@link SectionReader}
 * reads and checks their values, and a {@link MethodKind} is a key that names a built-in method or
 * a class of the user's.
 *
 * <p>Uses no other part of {@code config}.
 */
@NullMarked
package org.estafette.training.config.key;

import org.jspecify.annotations.NullMarked;
