/** What {@code estafette evaluate} can measure of a trained classifier beside its loss. */
@NullMarked
package org.estafette.methods.diagnostic;

import org.jspecify.annotations.NullMarked;
