package org.estafette.format.hub;

import java.io.PrintStream;
import java.util.Locale;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;

/** Shows downloads: in a terminal as one line that is updated, elsewhere as a line now and then. */
final class DownloadProgress {
  private static final long IN_PLACE_NANOS = 200_000_000;
  private static final long PLAIN_NANOS = 10_000_000_000L;

  private final PrintStream out;
  private final boolean enabled;
  private final boolean inPlace;
  private long printedAt = System.nanoTime();
  private long received;
  private boolean lineOpen;

  /**
   * @param enabled if false, only notices are shown
   */
  DownloadProgress(PrintStream out, boolean enabled, boolean inPlace) {
    this.out = out;
    this.enabled = enabled;
    this.inPlace = inPlace;
  }

  /** Prints a line that stays. */
  void notice(Notice notice) {
    clear();
    out.println(notice.indented());
    // A transfer begins after a notice, and the time before it is no part of its speed.
    printedAt = System.nanoTime();
    received = 0;
  }

  /** Some bytes have arrived, and the file now has {@code done}. */
  void on(RemoteFile file, int bytes, long done) {
    received += bytes;
    long now = System.nanoTime();
    if (!enabled || now - printedAt < (inPlace ? IN_PLACE_NANOS : PLAIN_NANOS)) {
      return;
    }
    String line =
        Notice.of(
                Label.DOWNLOAD,
                String.format(
                    Locale.ROOT,
                    "%s: %s of %s, %.1f MB/s",
                    file.name(),
                    size(done),
                    size(file.size()),
                    received * 1e3 / (now - printedAt)))
            .indented();
    out.print(inPlace ? "\r" + line + "\u001b[K" : line + "\n");
    out.flush();
    lineOpen = inPlace;
    printedAt = now;
    received = 0;
  }

  /** Removes the line that is updated. */
  void clear() {
    if (lineOpen) {
      out.print("\r\u001b[2K");
      out.flush();
      lineOpen = false;
    }
  }

  static String size(long bytes) {
    return bytes < 1_000_000
        ? String.format(Locale.ROOT, "%d kB", Math.ceilDiv(bytes, 1000))
        : String.format(Locale.ROOT, "%,.1f MB", bytes / 1e6);
  }
}
