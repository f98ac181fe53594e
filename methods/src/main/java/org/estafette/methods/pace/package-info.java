/** Schedules of local steps from papers. */
@NullMarked
package org.estafette.methods.pace;

import org.jspecify.annotations.NullMarked;
