package org.estafette.training.record;

import java.util.ArrayList;
import java.util.List;
import org.estafette.training.record.summary.HeldOutQuestion;

/** The report's text samples: the one from the last validation, and some earlier ones. */
final class ReportSamples {
  private static final int MAX_EARLIER = 12;

  private ReportSamples() {}

  static void write(Html page, FolderContents run) {
    List<Metric.ProgressPoint> all = new ArrayList<>(run.progress().toList());
    all.removeIf(p -> p.sample() == null || (p.question() == null && p.sample().isBlank()));
    if (all.isEmpty()) {
      return;
    }
    HeldOutQuestion question = all.getLast().question();
    page.raw("<section class='card wide'><h2>")
        .raw(question == null ? "What the model writes" : "A held-out question")
        .raw("</h2>");
    if (question != null) {
      text(page, question.prompt());
      page.raw("<p>The expected answer.</p>");
      text(page, question.expected());
      if (question.before() != null && all.getLast().tokens() > 0) {
        page.raw("<p>Before training.</p>");
        text(page, question.before());
      }
    }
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
        .text(NumberFormats.count(point.tokensOfValidation()))
        .raw(" tokens, at a validation loss of ")
        .text(NumberFormats.loss(point.validationLoss()))
        .raw(".</p>");
    text(page, String.valueOf(point.sample()));
  }

  private static void text(Html page, String text) {
    // HTML drops a line break at the beginning.
    page.raw("<pre class=sample>").text("\n" + text).raw("</pre>");
  }
}
