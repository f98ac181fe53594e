package org.estafette.training.monitor;

import java.util.List;
import java.util.function.Consumer;
import org.estafette.training.record.PreviousRun;

/** Read access to an active run. Every method may be called from any thread. */
public interface RunView {
  RunStatus status();

  /** Whether the loss is far above an earlier one, or no worker's rounds can be used any more. */
  default boolean isDiverging() {
    return false;
  }

  /** The statistics of every worker that ever took part, ordered by slot. */
  List<WorkerStatus> workers();

  /** Which participants exchange with each other now. */
  TopologyStatus topology();

  /** The metrics so far, thinned to at most {@code points} progress lines (2 or more). */
  MetricsHistory history(int points);

  /** The previous run on the same data, if any, thinned as {@link #history} is. May read files. */
  PreviousRun previous(int points);

  /** The newest 1000 injected faults, in the order in which they began. */
  List<FaultStatus> faults();

  /** The effective configuration as HOCON with comments, without secrets. */
  String config();

  /**
   * Subscribes to the run's events. The listener is called once for each event, in order, starting
   * with the stored ones after {@code lastSeen}. It must not block, because it is called by the
   * thread that decides on updates.
   *
   * @param lastSeen id of the last event that the listener knows; -1 for new events only
   * @return cancels the subscription
   */
  AutoCloseable follow(long lastSeen, Consumer<LiveEvent> listener);
}
