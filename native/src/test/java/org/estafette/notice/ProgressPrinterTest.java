package org.estafette.notice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

final class ProgressPrinterTest {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(bytes, true, UTF_8);
  private long nanos;

  private ProgressPrinter printer(boolean inPlace) {
    return new ProgressPrinter(out, inPlace, () -> 12, () -> nanos);
  }

  private void progress(ProgressPrinter printer, long afterMillis, String text) {
    nanos += afterMillis * 1_000_000;
    printer.progress(() -> Notice.plain(text));
  }

  /** A bar stands for the erasing of the line. */
  private String screen() {
    return bytes.toString(UTF_8).replace("\r\u001b[2K", "|");
  }

  @Test
  void aTerminalShouldGetOneLineThatFitsIt() {
    ProgressPrinter printer = printer(true);
    progress(printer, 200, "1 of 9");
    progress(printer, 100, "2 of 9");
    progress(printer, 100, "3 of 9 and more");
    printer.line(Notice.plain("done"));
    assertThat(screen()).isEqualToNormalizingNewlines("|  1 of 9|  3 of 9 an|  done\n");
  }

  @Test
  void aLogShouldGetALineNowAndThen() {
    ProgressPrinter printer = printer(false);
    for (int i = 1; i <= 5; i++) {
      progress(printer, 5000, i + " of 9");
    }
    printer.clear();
    assertThat(screen()).isEqualToNormalizingNewlines("  2 of 9\n  4 of 9\n");
  }

  @Test
  void otherLinesShouldLeaveTheScreenToAQuestionAndItsTask() {
    LiveLine other = new LiveLine(out, () -> 80, () -> nanos);
    other.draw(_ -> "loading");
    ProgressPrinter printer = printer(true);
    Runnable resume = printer.pauseOthers();
    try {
      out.print("Install? ");
      other.draw(_ -> "still loading");
      other.message("joined");
      progress(printer, 200, "1 of 9");
    } finally {
      resume.run();
    }
    other.draw(_ -> "training");
    assertThat(screen())
        .isEqualToNormalizingNewlines("|loading|Install? \njoined\n|  1 of 9|training");
  }
}
