/**
 * Reads and writes fault plans, which say what fails in a run and when. Begin with {@link
 * FaultPlanReader}.
 *
 * <p>May use {@code setting} and {@code reference}.
 */
@NullMarked
package org.estafette.training.config.faultplan;

import org.jspecify.annotations.NullMarked;
