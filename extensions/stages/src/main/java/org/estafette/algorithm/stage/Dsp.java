package org.estafette.algorithm.stage;

import com.google.auto.service.AutoService;
import java.util.Iterator;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.scheduler.Weights;

/**
 * Diversely Stale Parameters (Xu et al., arXiv 1909.02625): the pipeline stays full, and each stage
 * steps on its own. It keeps only the inputs of the micro-batches in flight, and repeats their
 * forward passes with its current weights. With queues of q, stage j of K makes 2q(K − 1 − j)
 * forward passes between the two passes of a micro-batch.
 *
 * <p>The repeated passes cost about a third more, or half more with adapters. Longer queues help
 * only if the stages take turns at being slow.
 *
 * @param queue micro-batches that can wait at a boundary, in each direction; 0 for plain 1F1B
 */
public record Dsp(int queue) implements Schedule {
  @Override
  public int ahead(Position at) {
    return ahead(queue, at);
  }

  /** How far a stage's forward passes are ahead with queues of that length. */
  static int ahead(int queue, Position at) {
    return Math.max(1, 2 * queue) * at.later();
  }

  @Override
  public Iterator<Pass> passes(Position at, Step step) {
    return Pass.withoutFlush(step, ahead(at));
  }

  @Override
  public Weights weights() {
    return Weights.CURRENT;
  }

  @Override
  public boolean commonStep() {
    return false;
  }

  @AutoService(ScheduleProvider.class)
  public static final class Provider implements ScheduleProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "dsp",
          "Diversely Stale Parameters: no flush; backward passes recompute with the newest"
              + " weights.",
          QUEUE);
    }

    @Override
    public Schedule create(OptionValues options) {
      return new Dsp(options.get(QUEUE));
    }
  }
}
