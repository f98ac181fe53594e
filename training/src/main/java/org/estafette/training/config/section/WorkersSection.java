package org.estafette.training.config.section;

import java.time.Duration;
import java.util.List;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/** {@code estafette.workers}. */
public record WorkersSection(
    int count, List<Double> speeds, double stepSeconds, Duration timeout, int awaitNodes) {
  public static final Option<Integer> COUNT =
      Option.integer(
          "workers.count",
          2,
          Range.within(1, 100_000),
          "Workers started by `train`. If it is not set, a tuned run chooses them"
              + " (docs/memory.md).");
  private static final Option<List<Double>> SPEEDS =
      Option.numbers(
              "workers.speeds",
              Range.aboveUpTo(0, 1),
              "Relative speed of each worker, the fastest 1; others wait after each step.")
          .in(Scope.ADJUSTABLE);
  private static final Option<Double> STEP_SECONDS =
      Option.number(
          "workers.step-seconds",
          1,
          Range.above(0),
          "Seconds of the fastest worker's step in `simulate`.");
  private static final Option<Duration> TIMEOUT =
      Option.duration(
              "workers.timeout",
              "60s",
              Range.above(0),
              "Timeout before a worker resends, beyond what its link needs for the tensors.")
          .in(Scope.ADJUSTABLE);
  private static final Option<Integer> AWAIT_NODES =
      Option.integer(
          "workers.await-nodes",
          1,
          Range.atLeast(1),
          "The run stays paused until that many nodes have workers in it, the coordinator"
              + " included.");

  public static final Keys KEYS = new Keys().add(COUNT, SPEEDS, STEP_SECONDS, TIMEOUT, AWAIT_NODES);

  public static WorkersSection read(SectionReader v) {
    int count = v.get(COUNT);
    List<Double> speeds = v.get(SPEEDS);
    if (!speeds.isEmpty() && speeds.size() != count) {
      throw v.invalid(SPEEDS, "one per worker, with workers.count = " + count + ", or none");
    }
    return new WorkersSection(
        count, speeds, v.get(STEP_SECONDS), v.get(TIMEOUT), v.get(AWAIT_NODES));
  }

  /** Relative speed of the worker in that slot; 1 if none is configured. */
  public double speed(int slot) {
    return speeds.isEmpty() ? 1 : speeds.get(slot % speeds.size());
  }
}
