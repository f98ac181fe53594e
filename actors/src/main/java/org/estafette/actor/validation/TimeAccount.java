package org.estafette.actor.validation;

import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.actor.record.Metric;
import org.estafette.actor.record.ValidationTime;
import org.jspecify.annotations.Nullable;

/** Adds up the time that validations and samples take, and reports when they run. */
final class TimeAccount {
  private final DoubleAdder all = new DoubleAdder();
  private final DoubleAdder samples = new DoubleAdder();
  private final DoubleAdder last = new DoubleAdder();
  private final DoubleAdder processors = new DoubleAdder();

  private final Consumer<String> activity;

  /**
   * @param activity receives a word for what begins, or "" at its end
   */
  TimeAccount(Consumer<String> activity) {
    this.activity = activity;
  }

  /** Continues the account of a resumed run. */
  void add(ValidationTime before) {
    all.add(before.validationSeconds() + before.sampleSeconds());
    samples.add(before.sampleSeconds());
    last.add(before.finalSeconds());
    processors.add(before.processorSeconds());
  }

  /** Counts a validation, including its sample. */
  <T> T validation(boolean isLast, Supplier<T> work) {
    long began = System.nanoTime();
    double used = processorSeconds();
    activity.accept(Metric.VALIDATING);
    try {
      return work.get();
    } finally {
      activity.accept("");
      double seconds = (System.nanoTime() - began) / 1e9;
      all.add(seconds);
      last.add(isLast ? seconds : 0);
      processors.add(processorSeconds() - used);
    }
  }

  /** Counts the part of a validation that is a sample. */
  @Nullable String sample(Supplier<@Nullable String> work) {
    long began = System.nanoTime();
    activity.accept("sampling");
    try {
      return work.get();
    } finally {
      activity.accept(Metric.VALIDATING);
      samples.add((System.nanoTime() - began) / 1e9);
    }
  }

  /** Counts the processor time of a thread that helps with a validation. */
  void onAnotherThread(Runnable work) {
    double used = processorSeconds();
    try {
      work.run();
    } finally {
      processors.add(processorSeconds() - used);
    }
  }

  private static double processorSeconds() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e9;
  }

  ValidationTime sum() {
    return new ValidationTime(
        Math.max(0, all.sum() - samples.sum()), samples.sum(), last.sum(), processors.sum());
  }
}
