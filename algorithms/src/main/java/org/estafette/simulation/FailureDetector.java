package org.estafette.simulation;

import java.util.function.Consumer;

/**
 * How a simulated cluster treats a node that has fallen silent.
 *
 * @param unreachable seconds of silence after which the node is noticed
 * @param removed seconds of silence after which it is given up
 * @param events is told of each change, in the words of a real run
 */
public record FailureDetector(double unreachable, double removed, Consumer<String> events) {
  /** With about the times that a real cluster has under {@code cluster.failure-detection}. */
  public static FailureDetector of(boolean quick, Consumer<String> events) {
    return quick ? new FailureDetector(2.5, 4, events) : new FailureDetector(5, 20, events);
  }
}
