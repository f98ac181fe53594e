package org.estafette.algorithm.stage;

import com.google.auto.service.AutoService;
import java.util.Iterator;
import java.util.Optional;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.scheduler.Weights;

/**
 * Weight stashing (PipeDream; with NAdam, AsyncPP, arXiv 2505.01099): the pipeline stays full, and
 * each stage steps on its own. A backward pass uses a copy of the weights of its forward pass, and
 * its gradient is applied to the newest. One copy suffices if a step has at least as many
 * micro-batches as a stage is ahead, as in PipeDream-2BW.
 *
 * @param queue as in {@link Dsp}; 0 gives PipeDream's order
 */
public record Stash(int queue) implements Schedule {
  @Override
  public int ahead(Position at) {
    return Dsp.ahead(queue, at);
  }

  @Override
  public Iterator<Pass> passes(Position at, Step step) {
    return Pass.withoutFlush(step, ahead(at));
  }

  @Override
  public Weights weights() {
    return Weights.STASHED;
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
          "stash",
          "Weight stashing: no flush; backward passes use a copy of their forward pass's weights.",
          QUEUE);
    }

    @Override
    public Schedule create(OptionValues options) {
      return new Stash(options.get(QUEUE));
    }

    @Override
    public Optional<String> optimizer() {
      return Optional.of("nadam");
    }
  }
}
