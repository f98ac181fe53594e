package org.estafette.history;

import java.util.HashMap;
import java.util.Map;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.train.StepSamples;

/** Follows a server's assignments, because a push does not say where in the data its steps were. */
public final class AssignedSteps {
  private final Map<PeerId, Assignment> latest = new HashMap<>();
  private final boolean shared;
  private final int batchSize;

  /**
   * @param shared whether the workers share their steps, as in a run by epochs
   * @param batchSize the samples of a whole step
   */
  public AssignedSteps(boolean shared, int batchSize) {
    this.batchSize = batchSize;
    this.shared = shared;
  }

  public void add(Decision.Assigned assigned) {
    latest.put(assigned.worker(), assigned.assignment());
  }

  /** The shared steps of a push; none if steps are not shared, or its round is not known. */
  public HistoryEvent.Steps of(Decision.Applied push) {
    Assignment round = latest.get(push.header().sender());
    return shared && round != null && round.round() == push.header().round()
        ? new HistoryEvent.Steps(
            round.order().shardStep(),
            push.report().steps(),
            StepSamples.firstOf(round.order(), batchSize).count(),
            batchSize)
        : HistoryEvent.Steps.NONE;
  }
}
