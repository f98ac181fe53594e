package org.estafette.algorithm.scheduler;

import org.jspecify.annotations.Nullable;

/** A worker that has shown the time of its step, and can divide a batch into eight parts. */
public final class FakeWorker implements TimedWorker {
  private final StepTimes steps = new StepTimes();
  private final Link link = new Link(new LinkTimes());
  @Nullable Wait wait;
  @Nullable Round out;
  boolean suspect;

  public FakeWorker(double step) {
    steps.set(step);
  }

  /** Begins a step on a whole batch. */
  FakeWorker begins(double at) {
    out = new Round(1, 1, 0, 0, 1, Double.NaN, 0, at, false, false, null);
    return this;
  }

  @Override
  public StepTimes steps() {
    return steps;
  }

  @Override
  public Link link() {
    return link;
  }

  @Override
  public long rounds() {
    return 100;
  }

  @Override
  public int parts() {
    return 8;
  }

  @Override
  public boolean mayWait() {
    return true;
  }

  @Override
  public boolean usable() {
    return true;
  }

  @Override
  public @Nullable Wait setAside() {
    return wait;
  }

  @Override
  public @Nullable Round out() {
    return out;
  }

  @Override
  public boolean suspect() {
    return suspect;
  }
}
