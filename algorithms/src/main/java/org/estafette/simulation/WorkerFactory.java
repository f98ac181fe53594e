package org.estafette.simulation;

import org.estafette.algorithm.Participant;

/** Creates the first worker of each slot, and its replacements. */
@FunctionalInterface
public interface WorkerFactory<P extends Participant> {
  /** Creates the worker of a slot; incarnations count from 1. */
  SimulatedWorkerParts<P> create(int slot, int incarnation);
}
