package org.estafette.cli.model;

import java.io.PrintStream;
import java.util.Locale;
import org.estafette.algorithm.train.GradientReport;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;

/** Says what a model's gradients mean for a run's settings. */
final class GradientAdvice {
  private GradientAdvice() {}

  static void print(PrintStream out, RunConfig config, GradientReport report) {
    double critical = report.noise().critical();
    int batch = config.model().batch();
    int workers = config.workers().count();
    if (Double.isInfinite(critical)) {
      out.println(
          "gradients       too noisy to tell: these batches do not agree on a descent direction"
              + " (more --batches may help)");
    } else {
      out.printf(
          Locale.ROOT,
          "gradients       larger batches pay off up to about %,.0f samples; %d workers with"
              + " model.batch = %d have %,d%n",
          critical,
          workers,
          batch,
          (long) batch * workers);
      // A push is the sum of the steps of a round, each on a batch.
      double perPush = (double) batch * config.localSteps().count();
      out.printf(
          Locale.ROOT,
          "                pushes cost next to nothing up to a staleness of about %.1f"
              + " (staleness.critical)%n",
          1 + (critical - 1) / perPush);
    }
    out.printf(
        Locale.ROOT,
        "                sharpness %.3g along the gradient: %s%n",
        report.sharpness(),
        report.sharpness() > 0
            ? Texts.format("plain SGD is stable up to inner.rate = %.2g", 2 / report.sharpness())
            : "the loss curves downwards");
  }
}
