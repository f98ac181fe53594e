package org.estafette.platform;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.Console;
import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;

/** The terminal of this process. */
public final class Terminal {
  /** Used if the width is unknown. */
  private static final int DEFAULT_COLUMNS = 80;

  private static final File TTY = new File("/dev/tty");

  private static final int STD_OUTPUT_HANDLE = -11;

  /** ENABLE_PROCESSED_OUTPUT and ENABLE_VIRTUAL_TERMINAL_PROCESSING. */
  private static final int ESCAPE_SEQUENCES = 0x1 | 0x4;

  // CONSOLE_SCREEN_BUFFER_INFO, in 16-bit words.
  private static final int INFO_WORDS = 11;
  private static final int WINDOW_LEFT = 5;
  private static final int WINDOW_RIGHT = 7;

  private final boolean windows;
  private final SystemCalls system;

  Terminal(Platform platform, SystemCalls system) {
    this.windows = platform.os() == Platform.Os.WINDOWS;
    this.system = system;
  }

  /** Whether the process runs in a terminal that supports escape sequences. */
  @SuppressWarnings("SystemConsoleNull") // null is possible if jdk.console names another provider
  public boolean isInteractive() {
    Console console = System.console();
    return console != null
        && console.isTerminal()
        && !"dumb".equals(System.getenv("TERM"))
        && enableEscapeSequences();
  }

  /**
   * Whether it is known to be a background job, which the system stops if it reads the terminal.
   */
  public boolean isInBackground() {
    int foreground = windows ? -1 : system.call("tcgetpgrp", 0);
    return foreground > 0 && foreground != system.call("getpgrp");
  }

  /**
   * A console of Windows prints escape sequences as text until it is asked to interpret them, and
   * an old console refuses.
   */
  boolean enableEscapeSequences() {
    if (!windows) {
      return true;
    }
    try (Arena arena = Arena.ofConfined()) {
      long output = system.handle("GetStdHandle", STD_OUTPUT_HANDLE);
      MemorySegment mode = arena.allocate(JAVA_INT);
      return system.call("GetConsoleMode", output, mode) > 0
          && system.call("SetConsoleMode", output, mode.get(JAVA_INT, 0) | ESCAPE_SEQUENCES) > 0;
    }
  }

  /** The terminal's width, for which Java has no method. */
  public int columns() {
    return windows ? consoleColumns() : sttyColumns();
  }

  private int consoleColumns() {
    try (Arena arena = Arena.ofConfined()) {
      long output = system.handle("GetStdHandle", STD_OUTPUT_HANDLE);
      MemorySegment info = arena.allocate(JAVA_SHORT, INFO_WORDS);
      return system.call("GetConsoleScreenBufferInfo", output, info) > 0
          ? info.getAtIndex(JAVA_SHORT, WINDOW_RIGHT) - info.getAtIndex(JAVA_SHORT, WINDOW_LEFT) + 1
          : DEFAULT_COLUMNS;
    }
  }

  private static int sttyColumns() {
    ProcessBuilder stty = new ProcessBuilder("stty", "size").redirectInput(TTY);
    return columns(String.join("\n", PlatformProcesses.outputOf(stty, Duration.ofMillis(500))));
  }

  /** Parses "rows columns". */
  static int columns(String size) {
    String[] parts = size.strip().split(" ", -1);
    if (parts.length == 2 && parts[1].matches("[1-9][0-9]{0,4}")) {
      return Integer.parseInt(parts[1]);
    }
    return DEFAULT_COLUMNS;
  }
}
