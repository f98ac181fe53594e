/**
 * The lifecycle of a run that this process coordinates: opening its folder, resuming, recording
 * metrics and writing the summary.
 */
@NullMarked
package org.estafette.actor.session;

import org.jspecify.annotations.NullMarked;
