package org.estafette.training.config.wrong;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Works on Linux only. Never run. */
public final class KnowsTheSystem {
  static final String CONSTANT = "/dev/shm";

  List<String> texts(long pid) {
    return List.of(
        "/proc/" + pid + "/status",
        "sys/fs/cgroup",
        "unix:ino",
        "posix:permissions",
        "os.name",
        "kill -STOP " + pid,
        "sigprocmask",
        "run/processors");
  }

  Object permissions(Path file) throws IOException {
    return Files.getPosixFilePermissions(file);
  }

  void end(List<Process> children) {
    children.forEach(Process::destroy);
    children.forEach(Process::destroyForcibly);
  }
}
