package org.estafette.algorithm.scheduler;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The exchange of peers. They send whole models and wait for each other, so all share one time. */
final class SharedLink implements Links {
  private final LinkTimes exchanges = new LinkTimes();

  @Override
  public @Nullable LinkPlan plan(TimedWorker worker) {
    return null;
  }

  @Override
  public Pace over(TimedWorker worker, Pace pace) {
    return pace.withExchange(exchanges.usualSeconds(), 0);
  }

  @Override
  public int replan(Collection<? extends TimedWorker> workers, RoundPlan run) {
    return 1;
  }

  @Override
  public void exchanged(double seconds) {
    exchanges.record(new Transfer(Float.SIZE, seconds));
  }
}
