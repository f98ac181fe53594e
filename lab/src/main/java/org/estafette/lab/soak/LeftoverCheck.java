package org.estafette.lab.soak;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.estafette.channel.ShmCheck;
import org.estafette.platform.Folders;

/** Finds processes and shared memory that a run has left behind. */
final class LeftoverCheck {
  private final List<String> sharedMemory;
  private final Path folder;

  /**
   * Records the state before the run.
   *
   * @param folder of the run; its processes have it in their command line or are children of those
   *     that do
   */
  LeftoverCheck(Path folder) throws IOException {
    this.sharedMemory = sharedMemory();
    this.folder = folder;
  }

  /**
   * What the run has left behind, as text; empty if nothing.
   *
   * @param run its number in hexadecimal, which is part of the names of its shared memory; empty if
   *     unknown
   */
  List<String> now(Set<ProcessHandle> processes, String run) throws IOException {
    List<String> left = new ArrayList<>();
    processes.stream().filter(ProcessHandle::isAlive).forEach(p -> left.add("process " + p.pid()));
    String name = folder.toAbsolutePath().toString();
    Set<ProcessHandle> own = new HashSet<>();
    for (ProcessHandle p = ProcessHandle.current(); p != null; p = p.parent().orElse(null)) {
      own.add(p); // These may have the folder in their command line, too.
    }
    ProcessHandle.allProcesses()
        .filter(p -> !own.contains(p))
        .filter(p -> p.info().commandLine().map(c -> c.contains(name)).orElse(false))
        .forEach(p -> left.add("process " + p.pid() + " of " + name));
    for (String entry : sharedMemory()) {
      if (!sharedMemory.contains(entry) && entry.contains(run)) {
        left.add(ShmCheck.sharedMemory().resolve(entry).toString());
      }
    }
    return left;
  }

  private static List<String> sharedMemory() throws IOException {
    return Folders.list(ShmCheck.sharedMemory()).stream()
        .map(f -> f.getFileName().toString())
        .filter(n -> n.startsWith("estafette-"))
        .sorted()
        .toList();
  }
}
