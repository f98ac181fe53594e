package org.estafette.algorithm.method;

/** Who decides the value of a key on a node that joins a run. */
public enum Scope {
  /** The coordinator. All keys that decide which samples a step has are of this kind. */
  RUN,
  /** The coordinator, unless the node sets another value. */
  ADJUSTABLE,
  /** The coordinator, unless the node sets another value for data of its own. */
  OWN_DATA,
  /** It names a file of the run, which a node fetches unless it names a copy. */
  FILE,
  /** The node. A coordinator's value is never used, so all other paths and addresses are here. */
  MACHINE
}
