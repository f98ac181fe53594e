package org.estafette.actor.protocol;

/** Which part of a model a host offers to hold. */
public enum HostPurpose {
  /** Some layers, as a stage of a chain. */
  STAGE,
  /** Some modules of the paths, as a module server. */
  MODULES
}
