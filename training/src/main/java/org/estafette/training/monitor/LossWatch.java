package org.estafette.training.monitor;

import java.util.Locale;
import java.util.Optional;
import org.estafette.actor.record.Trend;
import org.estafette.actor.record.Verdict;
import org.jspecify.annotations.Nullable;

/** Notices when a run's model diverges. Fed by one thread, read by any. */
public final class LossWatch {
  /**
   * Single rounds are noisy, so the training loss must exceed the first by this factor and margin.
   */
  private static final double FACTOR = 1.5;

  private static final double MARGIN = 1;

  /** And for so many rounds in a row. */
  private static final int ROUNDS = 5;

  private double first = Double.NaN;
  private int highRounds;
  private boolean warned;
  private volatile String training = "";
  private volatile @Nullable Trend trend;
  private volatile long validatedTokens;
  private volatile boolean lastFailed;
  private volatile @Nullable Verdict former;

  LossWatch() {}

  /** The moving average of the training loss has changed. */
  void trained(double loss) {
    first = Double.isNaN(first) ? loss : first;
    Trend known = trend;
    double usual =
        known == null || known.before() == null ? first : Math.max(first, known.before());
    highRounds = loss > usual + (FACTOR - 1) * Math.abs(usual) + MARGIN ? highRounds + 1 : 0;
    training =
        highRounds < ROUNDS
            ? ""
            : String.format(Locale.ROOT, "training loss has risen from %.3f to %.3f", first, loss);
  }

  void validated(@Nullable Trend newest, long tokens) {
    if (newest != null) {
      validatedTokens = tokens;
      trend = newest;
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

  /** Says if the training loss is far above its first value. */
  public Optional<String> trainingAlarm() {
    return Optional.of(training).filter(text -> !text.isEmpty());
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
