/**
 * Downloads that go on where they stopped, whether from the Hub or from a coordinator.
 *
 * <p>Not allowed: any protocol; a {@link org.estafette.format.download.Transfer} brings its own.
 */
@NullMarked
package org.estafette.format.download;

import org.jspecify.annotations.NullMarked;
