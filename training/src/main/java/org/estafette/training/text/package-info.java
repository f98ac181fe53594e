/** JSON as a run's files have it, and the order of names in them. */
@NullMarked
package org.estafette.training.text;

import org.jspecify.annotations.NullMarked;
