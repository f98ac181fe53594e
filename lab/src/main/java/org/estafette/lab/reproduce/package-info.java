/**
 * Repeats published experiments and writes their results: a folder with tables (CSV and Markdown),
 * a page with charts, and a verdict.
 *
 * <p>Allowed here: the list of experiments, and how their results are written. Not allowed: the
 * experiments themselves (they are in {@code org.estafette.lab.experiment}, if they can be pure),
 * and the command line.
 */
@NullMarked
package org.estafette.lab.reproduce;

import org.jspecify.annotations.NullMarked;
