package org.estafette.simulation.chain;

import org.estafette.algorithm.stage.chain.Operation;

/** How long the stages of a chain compute, in virtual seconds. A pure function. */
@FunctionalInterface
public interface OperationTime {
  OperationTime NONE = (stage, operation) -> 0;

  /** Seconds that a stage, counted from 0, needs for an operation. */
  double seconds(int stage, Operation operation);

  /**
   * The length of an operation in forward passes. A backward pass takes as long as two, and an
   * update is neglected.
   *
   * @param recomputes whether the stage repeats the forward pass before a backward pass
   */
  static int passes(Operation operation, boolean recomputes) {
    return switch (operation.kind()) {
      case FORWARD -> 1;
      case BACKWARD -> recomputes ? 3 : 2;
      case BOTH -> 3;
      case STEP, END -> 0;
    };
  }
}
