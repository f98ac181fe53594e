package org.estafette.cli.print;

import java.io.PrintStream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.cache.Sizes;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.ProgressPrinter;
import org.estafette.notice.Texts;

/** Shows the progress of reading the data. */
public final class ReadProgressPrinter implements ReadProgress {
  private final ProgressPrinter printer;
  private final long began = System.nanoTime();

  public ReadProgressPrinter(PrintStream out, boolean plain) {
    this.printer = new ProgressPrinter(out, plain);
  }

  @Override
  public void on(long bytes, long expected, int documents) {
    if (bytes >= expected) {
      printer.clear();
    } else {
      printer.progress(() -> Notice.of(Label.READING, text(bytes, expected, documents)));
    }
  }

  private String text(long bytes, long expected, int documents) {
    String rate = Sizes.rate(bytes, System.nanoTime() - began);
    return Texts.format(
        "%s of %s, %s, %,d documents", Sizes.bytes(bytes), Sizes.bytes(expected), rate, documents);
  }
}
