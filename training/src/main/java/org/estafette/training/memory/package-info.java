/** Estimates the memory of a run, and finds the size with which it fits into a machine. */
@NullMarked
package org.estafette.training.memory;

import org.jspecify.annotations.NullMarked;
