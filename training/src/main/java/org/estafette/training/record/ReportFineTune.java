package org.estafette.training.record;

import java.util.Objects;
import org.estafette.notice.Texts;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.Verdict;

/** The report's card for a fine-tune: the result before and after, and the best checkpoint. */
final class ReportFineTune {
  private ReportFineTune() {}

  static void write(Html page, FolderContents run) {
    Summary summary = run.summary();
    FineTuneResult result = summary == null ? null : summary.fineTune();
    if (result == null || (result.after() == null && result.rewards() == null)) {
      return;
    }
    page.raw("<section class='card wide'><h2>Before and after</h2><p>");
    if (result.after() != null) {
      page.raw("The validation loss on ")
          .text(result.measuredOn())
          .raw(" went from ")
          .text(NumberFormats.loss(result.before()))
          .raw(" to ")
          .text(NumberFormats.loss(result.after()))
          .raw(result.complete() ? "." : " so far.");
    }
    Verdict verdict = Objects.requireNonNull(summary).verdict();
    FineTuneResult.Best best =
        verdict != null && verdict.recommended() == Verdict.Recommended.NONE ? null : result.best();
    if (best != null) {
      page.text(
              best.score() != null
                  ? "The highest held-out score of a trained model was "
                      + RewardText.score(best.score())
                  : Texts.format(
                      " It was lowest, at %s, after %s tokens",
                      NumberFormats.loss(best.loss()), NumberFormats.count(best.tokens())))
          .raw(". That model is in <code>")
          .text(best.checkpoint())
          .raw("</code>, and commands take it as <code>")
          .text(run.name())
          .raw("/best</code>.");
    }
    page.raw("</p>");
    if (result.score() != null) {
      page.raw("<p>The score was ")
          .text(result.score().toString())
          .raw(". The ranges are 95 % confidence intervals.</p>");
    }

    page.raw("</section>");
  }
}
