/**
 * The fields that extensions add to metrics, summary and status. A record holds them as a map of
 * <em>extras</em>, whose entries are fields of its own in JSON, so that it keeps them even where
 * the extension is missing. A {@link org.estafette.training.record.extra.ReportExtension} declares
 * them and puts them into words.
 */
@NullMarked
package org.estafette.training.record.extra;

import org.jspecify.annotations.NullMarked;
