package org.estafette.algorithm.server;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.guard.GuardState;
import org.estafette.algorithm.guard.Outliers;
import org.jspecify.annotations.Nullable;

/** Tells the guard what a healthy worker's pushes look like in this kind of training. */
interface HonestPushes {
  /** The most terms of the loss for each token of the data. */
  default long termsPerToken() {
    return 1;
  }

  /** Whether steps with a loss should change the parameters. */
  default boolean alwaysMove() {
    return true;
  }

  /** Whether a first round may have a gradient only in a step whose rate is 0. */
  default boolean mayStartStill() {
    return false;
  }

  /** The number of steps by which the push's norm is judged. Called once for each finite push. */
  default int steps(PseudoGradient push) {
    return push.report().steps();
  }

  /** Whether the push shows nothing of its worker's health. */
  default boolean isInconclusive(PseudoGradient push) {
    return false;
  }

  /** Why the round should have had a gradient; null if it has one or needs none. */
  default @Nullable String missingGradient(PseudoGradient push, KnownWorker worker) {
    return null;
  }

  /** Why a push of a usual norm points against the others' pushes; null if it does not. */
  default @Nullable String opposition(PseudoGradient push, KnownWorker worker) {
    return null;
  }

  /** Records an accepted push, and returns any change in the worker's mark as an outlier. */
  default Outliers.@Nullable Finding accepted(PseudoGradient push, KnownWorker worker) {
    return null;
  }

  /** The factor in (0, 1] on the weight of a worker that is under suspicion. */
  default double trust(PeerId worker) {
    return 1;
  }

  default boolean isMarked(PeerId worker) {
    return false;
  }

  default void forget(PeerId worker) {}

  default void left(PeerId worker) {}

  default void restore(GuardState state) {}

  /** Supervised training, in which every step has a gradient. */
  record Steady() implements HonestPushes {}
}
