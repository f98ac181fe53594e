package org.estafette.training.record.summary;

import org.estafette.platform.Machine;
import org.estafette.platform.Platform;

/**
 * The machine on which a run was executed.
 *
 * @param os operating system and its release
 * @param architecture such as amd64
 * @param processors available to the JVM
 * @param memoryBytes physical memory
 */
public record MachineInfo(String os, String architecture, int processors, long memoryBytes) {
  public static MachineInfo here() {
    Machine machine = Platform.current().machine();
    long memory = Platform.current().memory().total().orElse(0);
    return new MachineInfo(machine.system(), machine.architecture(), machine.processors(), memory);
  }
}
