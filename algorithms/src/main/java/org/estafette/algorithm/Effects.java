package org.estafette.algorithm;

import java.util.List;
import org.apiguardian.api.API;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** What a participant asks its driver to do. Called only from within {@link Participant#on}. */
@API(status = API.Status.STABLE)
public interface Effects {
  /** Sends a message; the driver takes over its leases. */
  void send(PeerId to, Message message);

  /** Sets the local parameters (copied before this returns). For workers. */
  void load(FlatVector parameters);

  /**
   * Like {@link #load}, for parameters that nobody changes while they are leased. The driver may
   * retain the lease in place of a copy; the caller closes its own reference.
   */
  default void loadShared(Lease parameters) {
    load(parameters.vector());
  }

  /**
   * Sets the inner optimizer's moments for the next round (copied before this returns), for methods
   * that exchange momentum too. For workers, before {@link #train}.
   *
   * @throws IllegalStateException if the driver's trainers do not support it
   */
  default void loadMoments(List<FlatVector> moments) {
    throw new IllegalStateException(
        "moments=" + moments.size() + " (expected none: this driver cannot load moments)");
  }

  /**
   * Takes local steps from the loaded parameters; {@link Event.RoundTrained} follows. For workers.
   */
  void train(long round, TrainOrder order);

  /**
   * Like {@link #train(long, TrainOrder)}, but the driver does not wait when the round's steps are
   * done: it continues from the parameters it has reached with {@code overlapped} as round + 1, and
   * sets {@link Event.RoundTrained#overlaps}. That round is overlapped: it cannot end before {@link
   * #endOverlap} has set its base. If steps are missing or the loss is not finite, the driver does
   * not continue. For workers.
   *
   * @throws IllegalStateException if the driver's workers always wait
   */
  default void train(long round, TrainOrder order, TrainOrder overlapped) {
    throw new IllegalStateException(
        "round "
            + round
            + " has an overlapped round after it, but this driver does not overlap rounds");
  }

  /**
   * Makes the loaded parameters x the base of the overlapped round, which was started from y: at
   * the next step boundary the local parameters are shifted by x − y, which keeps the steps taken
   * in the meantime. For workers, after {@link #load}.
   *
   * @param round the overlapped round
   * @param overlapped order for round + 1, as in {@link #train(long, TrainOrder, TrainOrder)}; null
   *     if the driver is to wait after this round
   */
  default void endOverlap(long round, @Nullable TrainOrder overlapped) {
    throw new IllegalStateException(
        "round " + round + " cannot get a new base: this driver does not overlap rounds");
  }

  /**
   * Aborts the training in progress. If it was an overlapped round without a base, and steps were
   * taken, {@link Event.RoundDropped} follows. For workers.
   *
   * @param why reason for the log
   */
  default void giveUp(String why) {}

  /** Leases a vector with the model's length and precision; its contents are undefined. */
  Lease lease();

  /** Starts or restarts a timer: {@link Event.TimerFired} follows after {@code seconds}. */
  void setTimer(String timer, double seconds);

  void cancelTimer(String timer);

  /** Reports a decision and its reason, for the log, metrics, dashboard and tests. */
  void decided(Decision decision);

  /**
   * Reports what became of a neighbour's message that was not refused, for drivers that record a
   * history.
   */
  default void ended(Header message, Ending ending) {}
}
