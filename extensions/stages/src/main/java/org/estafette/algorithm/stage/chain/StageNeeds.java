package org.estafette.algorithm.stage.chain;

import org.estafette.algorithm.model.StageModel;
import org.estafette.algorithm.stage.Schedule;

/**
 * What a stage must be able to keep under its schedule.
 *
 * @param slots micro-batches in flight
 * @param stashes earlier versions of its parameters
 * @param recomputes whether it keeps only the inputs of those micro-batches, and repeats each
 *     forward pass before the backward pass
 * @param last whether it is the last stage, which makes both passes at once
 */
public record StageNeeds(int slots, int stashes, boolean recomputes, boolean last) {
  public static StageNeeds of(Schedule schedule, Schedule.Position at) {
    int ahead = schedule.ahead(at);
    boolean last = at.later() == 0;
    return new StageNeeds(
        ahead + 1,
        schedule.weights() == Schedule.Weights.STASHED ? Math.ceilDiv(ahead, at.microBatches()) : 0,
        schedule.weights() == Schedule.Weights.CURRENT && !last,
        last);
  }

  /** The slots that its {@link StageModel} must have. */
  public int modelSlots() {
    return recomputes ? 1 : slots;
  }
}
