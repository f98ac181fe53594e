package org.estafette.training.memory;

import java.util.Map;

/**
 * The stage hosts that the coordinator's machine starts in place of workers with the whole model.
 *
 * @param hosts how many; 0 if all of them are to join
 * @param threads that compute for each
 * @param memory the bytes that each has for its stage
 * @param processMemory the same with all that a process of its own needs
 */
public record LocalStages(int hosts, int threads, long memory, long processMemory) {
  /** The settings that keep a host in a process of its own within its share of the machine. */
  public Map<String, String> settings() {
    return Map.of(
        "compute.threads", Integer.toString(threads), "compute.memory", processMemory + "B");
  }
}
