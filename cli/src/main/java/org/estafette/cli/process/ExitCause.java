package org.estafette.cli.process;

import java.nio.file.Path;
import java.util.List;
import org.estafette.training.process.OutputTail;

/** Says why a child JVM has ended, from its exit status and from what it printed. */
public final class ExitCause {
  private static final int KILLED = 137;
  private static final int LINES = 16;

  private ExitCause() {}

  /** The cause as lines for the screen. The process's output begins at {@code offset}. */
  public static List<String> of(int status, Path output, long offset) {
    List<String> printed = OutputTail.read(output, offset);
    int from = printed.size();
    for (int i = 0; i < printed.size(); i++) {
      if (beginsFailure(printed.get(i))) {
        from = i;
      }
    }
    if (from == printed.size()) {
      if (status == KILLED) {
        return List.of("it was killed: by a signal, or by the system for lack of memory");
      }
      from = Math.max(0, printed.size() - LINES);
    }
    return printed.subList(from, Math.min(printed.size(), from + LINES));
  }

  /** Our own message, or the JVM's about a full heap or a crash. */
  private static boolean beginsFailure(String line) {
    return line.startsWith(Failures.PREFIX)
        || line.startsWith("# java.lang.OutOfMemoryError")
        || line.startsWith("# A fatal error has been detected");
  }
}
