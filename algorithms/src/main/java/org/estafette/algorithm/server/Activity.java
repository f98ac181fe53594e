package org.estafette.algorithm.server;

import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * What a worker is doing, as far as its server knows. A worker is in one of these states at a time,
 * and only {@link KnownWorker} changes it. {@code docs/architecture.md} has the diagram.
 */
sealed interface Activity {
  /** The round that the worker may begin before its push is answered; null for none. */
  default @Nullable TrainOrder overlapped() {
    return null;
  }

  /**
   * Why the worker's latest round will not count; null if nothing says so. The reason is kept until
   * the next round, because the push may still come after the worker has asked again or has left.
   */
  default @Nullable Voided voided() {
    return null;
  }

  /** The worker has joined or its round has ended, and the server owes it an answer. */
  record Unanswered(@Nullable TrainOrder overlapped) implements Activity {}

  /**
   * The worker holds the steps of its current round.
   *
   * @param race null unless another worker trains the same steps of the budget
   */
  record Training(@Nullable TrainOrder overlapped, @Nullable Race race) implements Activity {}

  /** The worker's steps have returned to the budget, so its push will be refused. */
  enum Voided implements Activity {
    /** The run has gone on without the round, as when a backup worker has pushed first. */
    OVERTAKEN,
    /** The round was assigned in quarantine, and only shows whether the worker has recovered. */
    ON_PROBATION;

    @Override
    public Voided voided() {
      return this;
    }
  }

  /** The server has no round for the worker now, and will send one without a further request. */
  record Waiting(@Nullable Voided voided) implements Activity {}

  /** The worker is not in the run. */
  record Gone(@Nullable Voided voided) implements Activity {}

  /** A worker that is late with a round, and the backup that repeats it. The first push counts. */
  record Race(KnownWorker late, KnownWorker backup) {
    KnownWorker rivalOf(KnownWorker worker) {
      return worker == late ? backup : late;
    }
  }
}
