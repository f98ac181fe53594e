/**
 * Schedules: functions of a step count.
 *
 * <p>Allowed here: numbers. Not allowed: state, clocks.
 */
@NullMarked
package org.estafette.algorithm.schedule;

import org.jspecify.annotations.NullMarked;
