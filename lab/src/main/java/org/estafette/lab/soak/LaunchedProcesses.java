package org.estafette.lab.soak;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.platform.Platform;

/** Finds the processes of a run by the command lines with which its launcher started them. */
final class LaunchedProcesses {
  private final ProcessHandle launcher;

  LaunchedProcesses(ProcessHandle launcher) {
    this.launcher = launcher;
  }

  /** The process of a worker; empty while it is being replaced. */
  Optional<ProcessHandle> worker(int index) {
    return startedWith("--key", "process-" + index).findFirst();
  }

  /** The processes that run the server or stand by for it. */
  List<ProcessHandle> hosts() {
    return startedWith("--role").toList();
  }

  private Stream<ProcessHandle> startedWith(String... words) {
    return launcher
        .children()
        .filter(ProcessHandle::isAlive)
        .filter(p -> Collections.indexOfSubList(arguments(p), List.of(words)) >= 0);
  }

  private static List<String> arguments(ProcessHandle process) {
    return Platform.current().processes().commandLine(process);
  }

  /** Sends SIGKILL and waits until the process has ended. */
  static void kill(ProcessHandle process) {
    process.destroyForcibly();
    process.onExit().join();
  }
}
