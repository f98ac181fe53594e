/** A synthetic task whose normalizing flow is known. */
@NullMarked
package org.estafette.methods.data;

import org.jspecify.annotations.NullMarked;
