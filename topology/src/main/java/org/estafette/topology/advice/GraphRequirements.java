package org.estafette.topology.advice;

import org.apiguardian.api.API;

/** A method's requirements on the communication graph and its weights. */
@API(status = API.Status.STABLE)
public sealed interface GraphRequirements {
  /**
   * None: the method defines its own graph.
   *
   * @param kind display name, such as "exponential"
   */
  record OwnGraph(String kind) implements GraphRequirements {}

  /** A connected graph, with any weights. */
  record Connection() implements GraphRequirements {}

  /**
   * A tree, over which each sum is passed on once per edge.
   *
   * @param most maximum number of trees, each for a part of the coordinates
   * @param harmfulDelay delay in rounds at which step sizes have to be smaller
   */
  record Tree(int most, int harmfulDelay) implements GraphRequirements {
    /** One tree, of any depth. */
    public Tree() {
      this(1, Integer.MAX_VALUE);
    }
  }

  /**
   * Weights W that bring all models to their mean.
   *
   * @param above exclusive lower bound on the eigenvalues of W: −1 for plain averaging, negative
   *     infinity for a method that uses (W + I) / 2 in place of W
   */
  record Averaging(double above) implements GraphRequirements {}
}
