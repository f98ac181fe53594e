package org.estafette.training.monitor;

import java.util.List;

/** Whether a node is ready. May be called from any thread. */
public interface NodeHealth {
  /**
   * The node's checks, in this order: {@code joined} (member of the cluster, state Up), {@code
   * device}, {@code channel} (for tensors), {@code model} (the run's model and data are loaded).
   */
  List<Check> checks();

  /**
   * @param name of the check
   * @param ok whether it passes
   * @param detail what was seen and, if it fails, what to do
   */
  record Check(String name, boolean ok, String detail) {}

  /** Whether all checks pass. */
  default boolean ready() {
    return checks().stream().allMatch(Check::ok);
  }
}
