package org.estafette.training.config.wrong;

import org.estafette.methods.robust.CoordinateMedian;

/** Names a research method instead of finding it as a service. */
final class KnowsAMethod {
  Object rule() {
    return new CoordinateMedian();
  }
}
