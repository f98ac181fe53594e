package org.estafette.training.monitor;

import java.util.List;

/** Whether a node is ready. May be called from any thread. */
public interface NodeHealth {
  /**
   * The node's checks, in this order: {@code joined} (member of the cluster, state Up), {@code
   * device}, {@code channel} (for tensors), {@code model} (the run's model and data are loaded).
   */
  List<Check> checks();

  /** A check. Its detail says what was seen and, if the check fails, what to do. */
  record Check(String name, boolean ok, String detail) {}

  default boolean ready() {
    return checks().stream().allMatch(Check::ok);
  }
}
