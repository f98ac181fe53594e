package org.estafette.cli.print;

import java.io.PrintStream;
import java.util.Locale;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.platform.Platform;

/**
 * Shows the progress of reading the data: in a terminal as one line that is updated, elsewhere as a
 * line now and then.
 */
public final class ReadProgressPrinter implements ReadProgress {
  private static final long IN_PLACE_NANOS = 200_000_000;
  private static final long PLAIN_NANOS = 10_000_000_000L;

  private final PrintStream out;
  private final boolean inPlace;
  private final long began = System.nanoTime();
  private long printedAt = began;

  public ReadProgressPrinter(PrintStream out, boolean plain) {
    this.out = out;
    this.inPlace = !plain && Platform.current().terminal().isInteractive();
  }

  @Override
  public void on(long bytes, long expected, int documents) {
    long now = System.nanoTime();
    boolean done = bytes >= expected;
    if (done ? !inPlace : now - printedAt < (inPlace ? IN_PLACE_NANOS : PLAIN_NANOS)) {
      return;
    }
    printedAt = now;
    String line =
        String.format(
            Locale.ROOT,
            "  reading   %,d of %,d MB, %.1f MB/s, %,d documents",
            bytes >> 20,
            expected >> 20,
            bytes / 1048576.0 / ((now - began) / 1e9),
            documents);
    out.print(inPlace ? "\r" + line + "\u001b[K" + (done ? "\r\u001b[2K" : "") : line + "\n");
    out.flush();
  }
}
