package org.estafette.platform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConsoleInputTest {
  private static List<String> linesOnWindows(boolean console) {
    Iterator<String> typed = List.of("Grüße 😀\r\n", "\u001a\r\n").iterator();
    SystemCalls windows =
        new SystemCalls() {
          @Override
          public int call(String name, Object... arguments) {
            if (name.equals("ReadConsoleW")) {
              char[] line = typed.next().toCharArray();
              ((MemorySegment) arguments[1]).copyFrom(MemorySegment.ofArray(line));
              ((MemorySegment) arguments[3]).set(ValueLayout.JAVA_INT, 0, line.length);
            }
            return console ? 1 : 0;
          }

          @Override
          public long handle(String name, Object... arguments) {
            return 3;
          }
        };
    InputStream piped = new ByteArrayInputStream("piped é\n".getBytes(UTF_8));
    return new BufferedReader(ConsoleInput.open(Platform.Os.WINDOWS, windows, piped))
        .lines()
        .toList();
  }

  @Test
  void aConsoleShouldBeReadInWideCharactersUntilCtrlZ() {
    assertThat(linesOnWindows(true)).containsExactly("Grüße 😀");
  }

  @Test
  void aPipeShouldBeReadAsUtf8() {
    assertThat(linesOnWindows(false)).containsExactly("piped é");
  }
}
