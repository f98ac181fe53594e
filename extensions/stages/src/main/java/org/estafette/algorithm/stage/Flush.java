package org.estafette.algorithm.stage;

import com.google.auto.service.AutoService;
import java.util.Iterator;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.scheduler.Weights;

/**
 * 1F1B with a flush (Narayanan et al., 2021): all micro-batches of a step come back before the
 * stages update together. The result is that of one machine that accumulates their gradients. Of P
 * stages, each is idle for (P−1)/(M+P−1) of a step of M micro-batches.
 */
public record Flush() implements Schedule {
  /** A slow link counts like a further stage, so that the others compute while it sends. */
  @Override
  public int ahead(Position at) {
    return Math.min(at.later() + at.slowLinks(), at.microBatches() - 1);
  }

  @Override
  public Iterator<Pass> passes(Position at, Step step) {
    return Pass.alternating(step.first(), step.end(), step.first(), step.end(), ahead(at));
  }

  @Override
  public Weights weights() {
    return Weights.UNCHANGED;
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
          "flush", "The pipeline empties before each step; the result is that of one machine.");
    }

    @Override
    public Schedule create(OptionValues options) {
      return new Flush();
    }
  }
}
