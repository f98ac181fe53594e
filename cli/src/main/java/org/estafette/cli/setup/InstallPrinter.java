package org.estafette.cli.setup;

import java.io.IOException;
import java.io.PrintStream;
import org.estafette.cache.Sizes;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.training.python.EngineInstall;
import org.estafette.training.python.Interpreter;

/** Shows an installation: in a terminal with a line that is updated, elsewhere one now and then. */
final class InstallPrinter implements EngineInstall.Listener {
  private static final long PLAIN_NANOS = 10_000_000_000L;
  private static final String CLEAR = "\r\u001b[2K";

  private final PrintStream out;
  private final boolean plain;
  private long printedAt = System.nanoTime();
  private boolean lineOpen;

  InstallPrinter(PrintStream out, boolean plain) {
    this.out = out;
    this.plain = plain;
  }

  void install(EngineInstall install) throws IOException {
    long began = System.nanoTime();
    try {
      Interpreter python = install.run(this);
      String time = Sizes.seconds((System.nanoTime() - began) / 1e9);
      line(Notice.of(Label.READY, "after " + time + ": " + python.describe()));
    } finally {
      clear();
    }
  }

  @Override
  public void line(Notice notice) {
    clear();
    out.println(notice.indented());
    printedAt = System.nanoTime();
  }

  @Override
  public void progress(Notice notice) {
    if (!plain && Platform.current().terminal().isInteractive()) {
      out.print(CLEAR + notice.indented());
      out.flush();
      lineOpen = true;
    } else if (System.nanoTime() - printedAt >= PLAIN_NANOS) {
      line(notice);
    }
  }

  private void clear() {
    if (lineOpen) {
      out.print(CLEAR);
      out.flush();
      lineOpen = false;
    }
  }
}
