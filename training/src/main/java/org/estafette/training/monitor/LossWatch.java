package org.estafette.training.monitor;

import java.util.Optional;
import org.estafette.notice.Texts;
import org.estafette.training.record.summary.Trend;
import org.estafette.training.record.summary.Verdict;
import org.jspecify.annotations.Nullable;

/** Notices when a run's model diverges. Fed by one thread, read by any. */
public final class LossWatch {
  /**
   * Single rounds are noisy, so the training loss must exceed an earlier one by this factor and
   * margin.
   */
  private static final double FACTOR = 1.5;

  private static final double MARGIN = 1;

  /** And for so many rounds in a row. */
  private static final int ROUNDS = 5;

  private final ModelHealth health = new ModelHealth();

  // Both count from this start, since a resume may have brought other data.
  private double first = Double.NaN;
  private double lowest = Double.POSITIVE_INFINITY;

  private int highRounds;
  private boolean warned;
  private volatile String training = "";
  private volatile @Nullable Trend trend;
  private volatile long validatedTokens;
  private volatile boolean lastFailed;
  private volatile @Nullable Verdict former;

  LossWatch() {}

  /** Which of the run's models are healthy. */
  public ModelHealth health() {
    return health;
  }

  /** The moving average of the training loss has changed, and {@link #health} knows of it. */
  void trained(double loss) {
    first = Double.isNaN(first) ? loss : first;
    lowest = Math.min(lowest, loss);
    double from = risenFrom(loss);
    highRounds = Double.isNaN(from) ? 0 : highRounds + 1;
    training =
        highRounds < ROUNDS
            ? ""
            : Texts.format("training loss has risen from %.3f to %.3f", from, loss);
    if (highRounds >= ROUNDS) {
      health.alarmed();
    }
  }

  /** An earlier loss that this one is far above; NaN if there is none. */
  private double risenFrom(double loss) {
    Trend known = trend;
    double usual =
        known == null || known.before() == null ? first : Math.max(first, known.before());
    if (loss > farAbove(usual)) {
      return first;
    }
    ModelHealth.Saved run = health.now();
    if (run == null || loss <= farAbove(run.lowest())) {
      return Double.NaN;
    }
    // Harder data raises the loss too, so something else has to speak against the model.
    boolean diverging =
        run.diverging()
            || loss > farAbove(farAbove(Math.max(run.first(), run.lowest())))
            || (known == null ? loss > farAbove(lowest) : isAboveBest(known, 0.1));
    return diverging ? run.lowest() : Double.NaN;
  }

  /** The loss from which on a model that had that one seems to diverge. */
  public static double farAbove(double loss) {
    return loss + (FACTOR - 1) * Math.abs(loss) + MARGIN;
  }

  /** False if that is not known. */
  private static boolean isAboveBest(Trend trend, double share) {
    return trend.after() != null
        && trend.best() != null
        && !(trend.after() <= trend.best().loss() + share * Math.abs(trend.best().loss()));
  }

  void validated(@Nullable Trend newest, long tokens) {
    if (newest != null) {
      validatedTokens = tokens;
      trend = newest;
      health.validated(
          newest.after() != null && newest.best() != null && !isAboveBest(newest, 0.02));
    }
    lastFailed = false;
    warned &= warning().isPresent();
  }

  /** The run is resumed after that verdict; null if it had none. */
  public void resumeAfter(@Nullable Verdict verdict) {
    former = verdict;
  }

  /** That verdict, until a validation has a newer word on the model. */
  public Optional<Verdict> formerVerdict() {
    return Optional.ofNullable(trend == null ? former : null);
  }

  /** A validation has ended without a result. */
  public void validationFailed() {
    lastFailed = true;
  }

  /** Whether the latest validation has. */
  public boolean lastValidationFailed() {
    return lastFailed;
  }

  /** That of the latest validation that has one. */
  public Optional<Trend> trend() {
    return Optional.ofNullable(trend);
  }

  /** The tokens that the latest model of the {@link #trend} was trained on. */
  public long validatedTokens() {
    return validatedTokens;
  }

  /** Says if the training loss is far above an earlier value. */
  public Optional<String> trainingAlarm() {
    return Optional.of(training).filter(text -> !text.isEmpty());
  }

  /**
   * Whether the run is diverging now. A model that overfits raises an alarm too, but its training
   * loss does not rise.
   */
  public boolean isDiverging() {
    Trend known = trend;
    Double after = known == null ? null : known.after();
    if (after != null && !Double.isFinite(after)) {
      return true;
    }
    if (known != null
        && after != null
        && known.before() != null
        && after > farAbove(farAbove(known.before()))) {
      return true; // The last update may have ruined the model, with no training loss to show it.
    }
    boolean recovering = known != null && known.best() != null && !isAboveBest(known, 0.1);
    return health.hasRisen() && ((health.wasAlarmed() && !recovering) || warning().isPresent());
  }

  /** What to tell the user of a run that goes on. */
  Optional<String> warning() {
    return trainingAlarm()
        .map(rise -> "the run is diverging: its " + rise + "; stop it, and lower --lr")
        .or(() ->
            trend()
                .filter(t -> !t.complete())
                .flatMap(Trend::alarm)
                .map(change ->
                    "the run is diverging or overfitting: its "
                        + change
                        + "; unless it recovers, stop it and lower --lr"));
  }

  /** The {@link #warning}, once until the run has recovered. */
  Optional<String> news() {
    Optional<String> text = warned ? Optional.empty() : warning();
    warned |= text.isPresent();
    return text;
  }
}
