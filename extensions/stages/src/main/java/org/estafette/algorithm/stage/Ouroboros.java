package org.estafette.algorithm.stage;

import com.google.auto.service.AutoService;
import java.util.Iterator;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.scheduler.Weights;

/**
 * Ouroboros (Yang et al., arXiv 1909.06695): a step's micro-batches go forward through all stages
 * at the same weights, but nobody waits for them to come back. Stage k of K applies gradients that
 * are K − k micro-batches old, each taken at the weights of its forward pass. With one micro-batch
 * a step:
 *
 * <pre>w_k(t+1) = step(w_k(t), ∇_k f_s(w(s))), s = t − K + k</pre>
 *
 * <p>The last step of a round also takes the gradients that are still under way.
 */
public record Ouroboros() implements Schedule {
  @Override
  public int ahead(Position at) {
    return at.later();
  }

  @Override
  public Iterator<Pass> passes(Position at, Step step) {
    int delay = ahead(at);
    return Pass.alternating(
        step.first(),
        step.end(),
        Math.max(0, step.first() - delay),
        step.end() == step.total() ? step.total() : Math.max(0, step.end() - delay),
        delay);
  }

  @Override
  public Weights weights() {
    return Weights.STASHED;
  }

  @Override
  public boolean commonStep() {
    return true;
  }

  @AutoService(ScheduleProvider.class)
  public static final class Provider implements ScheduleProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "ouroboros",
          "Stages step together, with gradients that are older the earlier the stage.");
    }

    @Override
    public Schedule create(OptionValues options) {
      return new Ouroboros();
    }
  }
}
