/**
 * Detects plans that cannot work before they start, and says what is wrong and what to do instead.
 *
 * <p>Contains: judgements from graphs and their spectra. Must not use: algorithms themselves,
 * configuration, printing.
 */
@NullMarked
package org.estafette.topology.advice;

import org.jspecify.annotations.NullMarked;
