package org.estafette.actor.config.wrong;

import org.estafette.actor.simulation.SimulatedRun;

/** Configuration that depends on a package that stands after it. Never run. */
record KnowsALaterPackage(SimulatedRun run) {}
