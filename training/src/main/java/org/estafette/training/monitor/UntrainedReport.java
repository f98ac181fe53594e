package org.estafette.training.monitor;

import java.util.Optional;
import java.util.function.DoubleFunction;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.summary.FindingKind;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.TaskScores;
import org.estafette.training.record.summary.Verdict;

/** Tells the user what the validation of the untrained model has shown. */
public final class UntrainedReport {
  private final LastingFindings findings;
  private final MetricWriter metrics;
  private DoubleFunction<Optional<Verdict.Finding>> guessing = _ -> Optional.empty();
  private boolean warnedOfGuessing;

  UntrainedReport(LastingFindings findings, MetricWriter metrics) {
    this.findings = findings;
    this.metrics = metrics;
  }

  /** Has this function judge the validation loss of the model that a fine-tune begins with. */
  public void compareWithGuessing(DoubleFunction<Optional<Verdict.Finding>> judge) {
    guessing = judge;
  }

  void validated(double at, Validation result, boolean withRewards) {
    FineTuneResult fineTune = result.fineTune();
    if (fineTune == null) {
      return;
    }
    if (fineTune.before() != null) {
      judge(at, fineTune.before());
    }
    TaskScores scores = fineTune.score();
    if (scores != null && scores.failure() != null) {
      // The failure is reported now, so that the user can mend the score function before the end.
      String cause = scores.failure().lines().toList().getLast().strip();
      metrics.note(at, EventTopic.VALIDATING.text("gave no score: " + cause));
    }
    if (withRewards && result.heldOut() != null) {
      // A resumed run says this too, since its rewards may have changed.
      metrics.note(
          at,
          EventTopic.START.text(
              "the untrained model scores " + result.heldOut() + " on " + fineTune.measuredOn()));
    }
  }

  /**
   * The model is validated first on a few batches and then on all. Either loss can raise the
   * warning, which is given once, and the later loss decides the finding.
   */
  private void judge(double at, double loss) {
    Verdict.Finding finding = guessing.apply(loss).orElse(null);
    findings.replace(FindingKind.WORSE_THAN_GUESSING, finding);
    if (finding != null && !warnedOfGuessing) {
      warnedOfGuessing = true;
      metrics.note(at, EventTopic.WARNING.text(finding.text()));
    }
  }
}
