package org.estafette.simulation;

import org.estafette.algorithm.Participant;

/** Makes workers: the first of a slot, and the replacements of those that died. */
@FunctionalInterface
public interface WorkerFactory<P extends Participant> {
  /** Creates the worker of a slot; incarnations count from 1. */
  WorkerSetup<P> create(int slot, int incarnation);
}
