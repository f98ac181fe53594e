/**
 * Configured runs in virtual time: real models and real gradients, a simulated clock and network.
 *
 * <p>Allowed here: the simulators, a run's parts. Not allowed: Akka, threads, real clocks.
 */
@NullMarked
package org.estafette.training.simulation;

import org.jspecify.annotations.NullMarked;
