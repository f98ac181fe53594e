package org.estafette.lab.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the processes of a run by the command lines with which its launcher started them. */
final class LaunchedProcesses {
  private final ProcessHandle launcher;

  LaunchedProcesses(ProcessHandle launcher) {
    this.launcher = launcher;
  }

  /** The process of a worker; empty while it is being replaced. */
  Optional<ProcessHandle> worker(int index) {
    return started("--key", "process-" + index).findFirst();
  }

  /** The processes that run the server or stand by for it. */
  List<ProcessHandle> hosts() {
    return launcher
        .children()
        .filter(ProcessHandle::isAlive)
        .filter(p -> arguments(p).contains("--role"))
        .toList();
  }

  private Stream<ProcessHandle> started(String option, String value) {
    return launcher
        .children()
        .filter(ProcessHandle::isAlive)
        .filter(p -> {
          List<String> arguments = arguments(p);
          int at = arguments.indexOf(option);
          return at >= 0 && at + 1 < arguments.size() && arguments.get(at + 1).equals(value);
        });
  }

  /** Reads the command line from /proc, because the JDK truncates long ones. */
  private static List<String> arguments(ProcessHandle process) {
    try {
      Path line = Path.of("/proc", Long.toString(process.pid()), "cmdline");
      return List.of(Files.readString(line).split("\0"));
    } catch (IOException e) {
      return List.of(); // The process has just ended.
    }
  }

  /** Sends SIGKILL and waits until the process has ended. */
  static void kill(ProcessHandle process) {
    process.destroyForcibly();
    process.onExit().join();
  }

  /** Sends {@code STOP} or {@code CONT}. */
  static void signal(ProcessHandle process, String name) throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }
}
