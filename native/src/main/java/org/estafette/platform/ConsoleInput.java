package org.estafette.platform;

import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;

/**
 * Reads what is typed into a console of Windows. Read as a file in UTF-8, older consoles give zeros
 * for all characters beyond ASCII.
 */
public final class ConsoleInput extends Reader {
  private static final int STD_INPUT_HANDLE = -10;
  private static final char CTRL_Z = 0x1A;

  private final SystemCalls system;
  private final long console;

  private ConsoleInput(SystemCalls system, long console) {
    this.system = system;
    this.console = console;
  }

  /** The text on standard input, on any system. */
  public static Reader open() {
    return open(Platform.current().os(), SystemLibrary.OWN, System.in);
  }

  static Reader open(Platform.Os os, SystemCalls system, InputStream otherwise) {
    if (os == Platform.Os.WINDOWS) {
      try (Arena arena = Arena.ofConfined()) {
        long handle = system.handle("GetStdHandle", STD_INPUT_HANDLE);
        if (system.call("GetConsoleMode", handle, arena.allocate(ValueLayout.JAVA_INT)) > 0) {
          return new ConsoleInput(system, handle);
        }
      }
    }
    return new InputStreamReader(otherwise, StandardCharsets.UTF_8);
  }

  @Override
  public int read(char[] into, int offset, int length) {
    if (length == 0) {
      return 0;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment text = arena.allocate(ValueLayout.JAVA_CHAR, length);
      MemorySegment read = arena.allocate(ValueLayout.JAVA_INT);
      int done = system.call("ReadConsoleW", console, text, length, read, MemorySegment.NULL);
      int count = done > 0 ? read.get(ValueLayout.JAVA_INT, 0) : 0;
      MemorySegment.copy(text, ValueLayout.JAVA_CHAR, 0, into, offset, count);
      return count == 0 || into[offset] == CTRL_Z ? -1 : count;
    }
  }

  @Override
  public void close() {} // The console stays open for the process.
}
