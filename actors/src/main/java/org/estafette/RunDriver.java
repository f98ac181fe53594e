package org.estafette;

import java.io.IOException;
import org.estafette.training.config.setting.ConfigException;

/** Where a {@link TestRun} runs. It passes the run's metrics on only within {@link #advance}. */
interface RunDriver extends AutoCloseable {
  enum State {
    RUNNING,
    /** A simulation has no events left, but has not ended. */
    IDLE,
    ENDED
  }

  /** The clock of waits, in seconds. */
  default double now() {
    return System.nanoTime() / 1e9;
  }

  /** Passes on the new metrics. If there are none, it may wait for one until {@code latest}. */
  State advance(double latest) throws IOException, InterruptedException;

  /**
   * Asks for a fault, or for a bundled plan.
   *
   * @return the texts of the faults that it stands for, with "; " between them; empty if unknown
   * @throws ConfigException if the run refuses the request
   */
  String inject(String fault) throws IOException, InterruptedException;

  void stop();

  /**
   * The result of a run that has {@link State#ENDED}.
   *
   * @throws TrainingException if it has failed
   */
  TrainingResult result() throws IOException, InterruptedException;

  /** The number of vectors that the ended run has not released, as far as that is known. */
  default long leased() {
    return 0;
  }

  /** Returns once nothing of the run is left running. */
  @Override
  void close() throws IOException;
}
