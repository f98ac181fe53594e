package org.estafette.training.config.wrong;

import org.estafette.training.simulation.SimulatedRun;

/** Configuration that depends on a package that stands after it. Never run. */
record KnowsALaterPackage(SimulatedRun run) {}
