package org.estafette.training.config.faultplan;

import org.estafette.fault.PartKind;

/**
 * Lets fault plans name one part of a worker. An extension that divides workers offers this as a
 * service.
 */
public interface PartProvider {
  /** What its parts are called. */
  PartKind kind();
}
