package org.estafette.platform;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.platform.FakeSystem.pointer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TerminalTest {
  private final FakeSystem system = new FakeSystem();
  private final Terminal console = new Terminal(Platform.WINDOWS_X86_64, system);

  @ParameterizedTest
  @CsvSource({"'50 132\n', 132", "'0 0\n', 80", "'', 80", "'stty: not a tty', 80"})
  void shouldParseTheWidthFromStty(String size, int columns) {
    assertThat(Terminal.columns(size)).isEqualTo(columns);
  }

  @Test
  void aConsoleShouldBeAsWideAsItsWindowAndNotAsItsBuffer() {
    assertThat(console.columns()).isEqualTo(80);
    system.with(
        "GetConsoleScreenBufferInfo",
        a -> {
          pointer(a[1]).set(JAVA_SHORT, 0, (short) 500);
          pointer(a[1]).set(JAVA_SHORT, 10, (short) 10);
          pointer(a[1]).set(JAVA_SHORT, 14, (short) 129);
          return 1;
        });
    assertThat(console.columns()).isEqualTo(120);
  }

  @Test
  void aConsoleShouldGetEscapeSequencesOnlyIfItAgrees() {
    system.with(
        "GetConsoleMode",
        a -> {
          pointer(a[1]).set(JAVA_INT, 0, 3);
          return 1;
        });
    system.with("SetConsoleMode", a -> a[1].equals(7) ? 1 : 0);
    assertThat(console.enableEscapeSequences()).isTrue();
    system.with("SetConsoleMode", _ -> 0);
    assertThat(console.enableEscapeSequences()).isFalse();
  }

  @Test
  void aJobShouldBeInTheBackgroundOnlyIfAnotherGroupHasTheTerminal() {
    Terminal terminal = new Terminal(Platform.LINUX_X86_64, system.with("getpgrp", _ -> 7));
    assertThat(terminal.isInBackground()).as("without a terminal").isFalse();
    system.with("tcgetpgrp", _ -> 7);
    assertThat(terminal.isInBackground()).isFalse();
    system.with("tcgetpgrp", _ -> 8);
    assertThat(terminal.isInBackground()).isTrue();
  }
}
