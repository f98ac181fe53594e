/** Estimates the memory of a run, and finds the size with which it fits into a machine. */
@NullMarked
package org.estafette.actor.memory;

import org.jspecify.annotations.NullMarked;
