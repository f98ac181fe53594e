package org.estafette.training.config.faultplan;

import org.estafette.fault.PartKind;

/** The service by which an extension that divides workers lets fault plans name their parts. */
public interface PartProvider {
  /** What its parts are called. */
  PartKind kind();
}
