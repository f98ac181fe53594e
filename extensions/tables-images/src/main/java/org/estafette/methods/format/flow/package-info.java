/** The files of normalizing flows, and the data transforms that read one. */
@NullMarked
package org.estafette.methods.format.flow;

import org.jspecify.annotations.NullMarked;
