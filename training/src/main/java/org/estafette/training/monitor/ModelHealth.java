package org.estafette.training.monitor;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Knows the last version of a run's model that is healthy: the loss has stayed near the lowest so
 * far for a while after it. That is much stricter than an alarm, so a slow divergence does not pass
 * either. The moving average must stay within 5 % plus 0.1 of its lowest, for about ten rounds.
 * Thread-safe.
 */
public final class ModelHealth {
  /**
   * What a checkpoint passes on to a resume.
   *
   * @param first the run's first loss
   * @param lowest the lowest moving average of its loss
   * @param version the last healthy one
   * @param steady whether nothing speaks against the checkpoint's own version
   * @param diverging whether the user has been warned, and the run has not recovered
   */
  public record Saved(
      double first, double lowest, long version, boolean steady, boolean diverging) {}

  /** So many refused rounds in a row are no accident. */
  private static final int FAILED_ROUNDS = 5;

  /** A version that is healthy if the loss stays low until the sum of weights has reached that. */
  private record OnTrial(long version, double until) {}

  private final Deque<OnTrial> onTrial = new ArrayDeque<>();
  private final Set<PeerId> failing = new HashSet<>();
  private double weights;
  private double first = Double.NaN;
  private double lowest = Double.NaN;
  private double lowestSinceValidation = Double.POSITIVE_INFINITY;
  private long version;
  private long resumedAt;
  private boolean risen;
  private boolean steady;
  private boolean diverging;
  private int failedRounds;

  ModelHealth() {}

  /**
   * A round has been added to the model.
   *
   * @param average the moving average of the loss
   * @param loss that of this round
   * @param weight of this round in the average
   * @param trainedOn a version that the round began with, or an earlier one
   * @param now the run's version
   */
  synchronized void trained(double average, double loss, double weight, long trainedOn, long now) {
    first = Double.isNaN(first) ? average : first;
    // After a resume the average begins anew, and is at first as noisy as a single round.
    if (Double.isNaN(lowest) || (average < lowest && (resumedAt == 0 || weights >= 1))) {
      lowest = average;
    }
    lowestSinceValidation = Math.min(lowestSinceValidation, average);
    failedRounds = 0;
    failing.clear();
    risen = !isNearLowest(average, 0.05, 0.1);
    if (risen || now < version) { // The run may have gone back.
      onTrial.clear();
      version = Math.min(version, now);
    }
    if (!risen) {
      diverging = false;
      // The average shows harm to a version only once later rounds have replaced it.
      onTrial.add(new OnTrial(trainedOn, weights + 1));
    }
    weights += weight;
    boolean usual = !risen && isNearLowest(loss, 0.25, 0.5);
    while (usual && !onTrial.isEmpty() && onTrial.peek().until() <= weights) {
      version = Math.max(version, onTrial.remove().version());
    }
    // New settings are on trial until the loss of a model that they have made is known.
    steady = usual && (resumedAt == 0 || version > resumedAt);
  }

  private boolean isNearLowest(double loss, double share, double margin) {
    return loss <= lowest + share * Math.abs(lowest) + margin;
  }

  /**
   * A round was refused, because it gave NaN or infinity or was far too large. That speaks against
   * the model only if no worker does better.
   *
   * @param workers how many have added to the model
   */
  synchronized void failed(PeerId worker, int workers) {
    failing.add(worker);
    if (failing.size() >= workers) {
      failedRounds++;
      steady = false;
    }
  }

  /**
   * If the model is as good as ever, a higher training loss comes from harder data, and is the
   * usual one from now on.
   */
  synchronized void validated(boolean asGoodAsEver) {
    if (asGoodAsEver && Double.isFinite(lowestSinceValidation)) {
      lowest = lowestSinceValidation;
    }
    lowestSinceValidation = Double.POSITIVE_INFINITY;
  }

  synchronized void alarmed() {
    diverging = true;
  }

  /** Goes on from the checkpoint of that version. */
  public synchronized void resume(Saved saved, long checkpoint) {
    first = saved.first();
    lowest = saved.lowest();
    version = saved.steady() ? checkpoint : Math.min(saved.version(), checkpoint);
    resumedAt = checkpoint;
    steady = saved.steady();
    diverging = saved.diverging();
    risen = diverging;
  }

  /** Null for a run that has had no loss. */
  public synchronized @Nullable Saved now() {
    return Double.isNaN(lowest) ? null : new Saved(first, lowest, version, steady, diverging);
  }

  /** Whether the average training loss is well above the lowest. */
  public synchronized boolean hasRisen() {
    return risen;
  }

  /** Whether an alarm was raised, also before a resume, and the run has not recovered. */
  synchronized boolean wasAlarmed() {
    return diverging;
  }

  /** Whether nothing speaks against the latest version. */
  public synchronized boolean isSteady() {
    return steady;
  }

  /** Whether the latest rounds of all workers were refused. */
  public synchronized boolean isFailing() {
    return failedRounds >= FAILED_ROUNDS;
  }
}
