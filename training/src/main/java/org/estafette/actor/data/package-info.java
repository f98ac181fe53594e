/**
 * A name that programs for earlier releases use. Data is read in {@code org.estafette.format.data}.
 */
@NullMarked
package org.estafette.actor.data;

import org.jspecify.annotations.NullMarked;
