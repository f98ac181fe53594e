package org.estafette.algorithm.server.wrong;

import org.estafette.algorithm.path.PathShape;

/** Breaks a rule on purpose. */
final class KnowsPaths {
  int paths(PathShape shape) {
    return shape.paths();
  }
}
