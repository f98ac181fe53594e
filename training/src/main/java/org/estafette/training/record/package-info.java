/**
 * The files of a run: its folder, the metrics written during the run, the summary, and the report
 * on both.
 *
 * <p>Allowed here: files, JSON, HTML. Not allowed: Akka, clocks (times are passed in), anything
 * that decides how a run goes.
 */
@NullMarked
package org.estafette.training.record;

import org.jspecify.annotations.NullMarked;
