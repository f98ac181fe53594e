/** What a run has come to, as {@code summary.json} and the library tell it. */
@NullMarked
package org.estafette.training.record.summary;

import org.jspecify.annotations.NullMarked;
