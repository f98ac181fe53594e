/** Chains of stages in virtual time. */
@NullMarked
package org.estafette.simulation.chain;

import org.jspecify.annotations.NullMarked;
