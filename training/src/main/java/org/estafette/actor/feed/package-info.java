/**
 * Opens a run's data, settles its length, and gives any engine its batches: {@link
 * org.estafette.actor.feed.Feed}.
 */
@NullMarked
package org.estafette.actor.feed;

import org.jspecify.annotations.NullMarked;
