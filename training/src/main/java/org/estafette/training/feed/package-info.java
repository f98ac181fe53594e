/**
 * Opens a run's data, settles its length, and gives any engine its batches: {@link
 * org.estafette.training.feed.Feed}.
 */
@NullMarked
package org.estafette.training.feed;

import org.jspecify.annotations.NullMarked;
