package org.estafette.platform.wrong;

import org.estafette.device.ProcessMemory;

/** Uses a package that is built on the platform. Never run. */
public final class KnowsItsUsers {
  long memory() {
    return ProcessMemory.available();
  }
}
