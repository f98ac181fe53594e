package org.estafette.training.validation;

import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.estafette.kernel.ComputeThreads;
import org.estafette.training.record.summary.ValidationTime;
import org.jspecify.annotations.Nullable;

/**
 * Runs validations on their share of the threads, adds up their time, and reports when they run.
 */
final class TimeAccount {
  private static final String VALIDATING = "validating";

  private final DoubleAdder all = new DoubleAdder();
  private final DoubleAdder samples = new DoubleAdder();
  private final DoubleAdder last = new DoubleAdder();
  private final DoubleAdder processors = new DoubleAdder();

  private final Consumer<String> activity;
  private final IntSupplier threadsOfWorker;

  /**
   * @param activity receives a word for what begins, or "" at its end
   * @param threadsOfWorker how many threads compute for one worker
   */
  TimeAccount(Consumer<String> activity, IntSupplier threadsOfWorker) {
    this.threadsOfWorker = threadsOfWorker;
    this.activity = activity;
  }

  /** Continues the account of a resumed run. */
  void add(ValidationTime before) {
    all.add(before.validationSeconds() + before.sampleSeconds());
    samples.add(before.sampleSeconds());
    last.add(before.finalSeconds());
    processors.add(before.processorSeconds());
  }

  /**
   * Counts a validation, including its sample. While workers train it computes like one more of
   * them, and the last one has the threads of all.
   */
  <T> T validation(boolean isLast, Supplier<T> work) {
    long began = System.nanoTime();
    double used = processorSeconds();
    int threads = isLast ? ComputeThreads.limit() : threadsOfWorker.getAsInt();
    activity.accept(VALIDATING);
    try (var _ = ComputeThreads.use(threads)) {
      return work.get();
    } finally {
      activity.accept("");
      double seconds = (System.nanoTime() - began) / 1e9;
      all.add(seconds);
      last.add(isLast ? seconds : 0);
      processors.add(threads * (processorSeconds() - used));
    }
  }

  /** Counts the part of a validation that is a sample. */
  @Nullable String sample(Supplier<@Nullable String> work) {
    long began = System.nanoTime();
    activity.accept("sampling");
    try {
      return work.get();
    } finally {
      activity.accept(VALIDATING);
      samples.add((System.nanoTime() - began) / 1e9);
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
