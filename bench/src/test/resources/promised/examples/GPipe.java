package org.example;

import com.google.auto.service.AutoService;
import java.util.Iterator;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.stage.Pass;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.stage.ScheduleProvider;

/** A schedule in which a whole batch goes forward before any of it comes back. */
@AutoService(ScheduleProvider.class)
public final class GPipe implements ScheduleProvider, Schedule {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("gpipe", "All forward passes, then all backward passes.");
  }

  @Override
  public Schedule create(OptionValues options) {
    return this;
  }

  @Override
  public int ahead(Position at) {
    return at.later() == 0 ? 0 : at.microBatches() - 1;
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
}
