package org.estafette.algorithm.server;

import java.util.Collection;
import java.util.Objects;
import java.util.function.Predicate;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.scheduler.ScheduledWorkers;
import org.estafette.algorithm.scheduler.Weighting;

/** A server's workers, as its weighting and its shared model see them. */
record WeighedWorkers(KnownWorkers known, StepBudget budget, Weighting weighting)
    implements Workers, ScheduledWorkers {

  @Override
  public Collection<KnownWorker> all() {
    return known.all();
  }

  @Override
  public KnownWorker sender(PseudoGradient push) {
    return Objects.requireNonNull(known.find(push.header().sender()));
  }

  @Override
  public double weightAmong(Predicate<Worker> group, PseudoGradient push) {
    return weighting.weighAmong(known.all().stream().filter(group).toList(), push, sender(push));
  }

  @Override
  public int count() {
    return known.active.count();
  }

  @Override
  public double fastestSpeed() {
    return known.active.fastestSpeed();
  }

  @Override
  public double shareOfFastest() {
    return known.active.shareOfFastest();
  }

  @Override
  public long stepsDone() {
    return budget.coordinator.stepsDone();
  }
}
