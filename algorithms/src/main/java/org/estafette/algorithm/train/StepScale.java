package org.estafette.algorithm.train;

import org.apiguardian.api.API;

/** What the learning rate says about the size of a step, so that a server can judge pushes. */
@API(status = API.Status.STABLE)
public enum StepScale {
  /** Nothing: the optimizer or the script chooses its own rates. */
  UNKNOWN,
  /** A step is proportional to the rate, and its size depends on the gradient or the weights. */
  PROPORTIONAL,
  /** A step moves the parameters by at most about the rate (root mean square), as Adam's do. */
  NORMALIZED
}
