/** The filters and the layout that {@code estafette-logback.xml} names. */
@NullMarked
package org.estafette.actor.log;

import org.jspecify.annotations.NullMarked;
