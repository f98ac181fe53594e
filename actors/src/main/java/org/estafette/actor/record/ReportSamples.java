package org.estafette.actor.record;

import java.util.ArrayList;
import java.util.List;

/** The report's text samples: the one from the last validation, and some earlier ones. */
final class ReportSamples {
  private static final int MAX_EARLIER = 12;

  private ReportSamples() {}

  static void write(Html page, FolderContents run) {
    List<Metric.ProgressPoint> all = new ArrayList<>();
    for (Metric.ProgressPoint point : MetricsLog.valid(run.progress()::iterator)) {
      if (point.sample() != null && !point.sample().isBlank()) {
        all.add(point);
      }
    }
    if (all.isEmpty()) {
      return;
    }
    page.raw("<section class='card wide'><h2>What the model writes</h2>");
    sample(page, all.removeLast());
    if (!all.isEmpty()) {
      page.raw("<details><summary>Earlier</summary>");
      int step = Math.ceilDiv(all.size(), MAX_EARLIER);
      for (int i = 0; i < all.size(); i += step) {
        sample(page, all.get(i));
      }
      page.raw("</details>");
    }
    page.raw("</section>");
  }

  private static void sample(Html page, Metric.ProgressPoint point) {
    page.raw("<p>After ")
        .text(NumberFormats.count(point.tokens()))
        .raw(" tokens, at a validation loss of ")
        .text(NumberFormats.loss(point.validationLoss()))
        .raw(".</p><pre class=sample>")
        // HTML drops a line break at the beginning.
        .text("\n" + point.sample())
        .raw("</pre>");
  }
}
