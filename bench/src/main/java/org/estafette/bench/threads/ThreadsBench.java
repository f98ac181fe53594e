package org.estafette.bench.threads;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import org.estafette.bench.Benchmarks;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.kernel.ComputeThreads;

/**
 * Measures what limits one worker on many cores: the cost of a hand-over, and the serial share of a
 * training step. It also measures the speed-up on the cores that are present, and predicts that on
 * 8 and 16 from the times of the step's pieces on one core.
 *
 * <pre>dev/bench threads [--precision bfloat16] [--layers 30] [--rounds 3] [--out FILE]</pre>
 */
public final class ThreadsBench {
  private static final String LEFT_OUT =
      "The predictions assume that a piece takes as long as it does on one core. They leave out"
          + " memory bandwidth and the shared cache, data that moves between cores, and lower"
          + " clock rates, so they are upper bounds.";

  /** The figures of one kind of step; times are those of the fastest round. */
  record Result(
      double oneThreadSeconds,
      int cores,
      double allCoresSeconds,
      double measuredSpeedUp,
      int handOvers,
      double serialShare,
      List<Prediction> predictions) {}

  /** The predicted time of a step, in its parts. */
  record Prediction(
      int cores,
      double sharedSeconds,
      double serialSeconds,
      double waitingSeconds,
      double handOverSeconds,
      double predictedSpeedUp) {
    static Prediction of(StepTrace trace, int cores, HandOver cost) {
      double shared = 1e-9 * trace.sharedNanos();
      double serial = 1e-9 * trace.serialNanos();
      double waiting = 1e-9 * trace.waitingNanos(cores);
      double handOvers = 1e-9 * trace.handOverNanos(cores, cost);
      double speedUp = (shared + serial) / (shared / cores + serial + waiting + handOvers);
      return new Prediction(cores, shared / cores, serial, waiting, handOvers, speedUp);
    }
  }

  private ThreadsBench() {}

  /** Runs the benchmark. */
  public static void main(String[] args) throws IOException {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("--precision", Devices.fastestPrecision("cpu").toString());
    options.put("--layers", "30");
    options.put("--rounds", "3");
    options.put("--out", "bench/results/threads.json");
    Benchmarks.parse(args, options);
    int layers = Integer.parseInt(options.getOrDefault("--layers", ""));
    int rounds = Integer.parseInt(options.getOrDefault("--rounds", ""));
    int cores = Runtime.getRuntime().availableProcessors();
    if (cores < 2 || rounds < 1) {
      throw new IllegalArgumentException(
          "cores=" + cores + ", --rounds " + rounds + " (expected at least 2 cores and 1 round)");
    }
    Map<String, Object> report = Benchmarks.report("threads");
    HandOver cost = HandOver.measure();
    report.put("handOver", cost);
    System.out.printf(
        Locale.ROOT,
        "A hand-over takes %.2f µs if the helper is spinning, and %.1f µs if it is asleep.%n",
        cost.spinningNanos() / 1e3,
        cost.asleepNanos() / 1e3);
    ComputePrecision precision = ComputePrecision.of(options.getOrDefault("--precision", ""));
    try (Device device = Devices.open("cpu", precision)) {
      String model =
          "SmolLM2-135M's shape with %d layers, context %d, batch 1, %s"
              .formatted(layers, Workload.CONTEXT, precision);
      System.out.println(model + "\n" + device.description());
      report.put("model", model);
      report.put("device", device.description());
      try (Workload work = Workload.allWeights(device, layers)) {
        report.put("allWeights", print("All weights", measure(work, cores, rounds, cost)));
      }
      try (Workload work = Workload.lora(device, layers)) {
        report.put("lora", print("LoRA of rank 8 on q and v", measure(work, cores, rounds, cost)));
      }
    }
    System.out.println("\n" + LEFT_OUT);
    report.put("leftOut", LEFT_OUT);
    Benchmarks.write(Path.of(options.getOrDefault("--out", "")), report);
  }

  private static Result measure(Workload work, int cores, int rounds, HandOver cost) {
    // For the JIT, and to touch all memory.
    seconds(work, cores);
    seconds(work, cores);
    StepTrace trace = StepTrace.of(work::step);
    double one = trace.seconds();
    double all = seconds(work, cores);
    for (int round = 1; round < rounds; round++) {
      StepTrace next = StepTrace.of(work::step);
      one = Math.min(one, next.seconds());
      trace.keepFaster(next);
      all = Math.min(all, seconds(work, cores));
    }
    List<Prediction> predictions = new ArrayList<>();
    for (int n : new TreeSet<>(List.of(cores, 8, 16))) {
      predictions.add(Prediction.of(trace, n, cost));
    }
    double serial = (double) trace.serialNanos() / (trace.serialNanos() + trace.sharedNanos());
    return new Result(one, cores, all, one / all, trace.handOvers(), serial, predictions);
  }

  private static double seconds(Workload work, int threads) {
    try (var _ = ComputeThreads.use(threads)) {
      long start = System.nanoTime();
      work.step();
      return 1e-9 * (System.nanoTime() - start);
    }
  }

  private static Result print(String title, Result r) {
    System.out.printf(
        Locale.ROOT,
        "%n%s%n  measured: a step takes %.3f s on one thread and %.3f s on %d: %.2f ×%n  measured:"
            + " %,d hand-overs a step; %.2f %% of its time is outside of shared work%n  predicted:"
            + " cores  shared ms  serial ms  too few pieces ms  hand-overs ms  speed-up%n",
        title,
        r.oneThreadSeconds(),
        r.allCoresSeconds(),
        r.cores(),
        r.measuredSpeedUp(),
        r.handOvers(),
        100 * r.serialShare());
    for (Prediction p : r.predictions()) {
      System.out.printf(
          Locale.ROOT,
          "  %16d %10.1f %10.1f %18.1f %14.1f %7.2f ×%n",
          p.cores(),
          1e3 * p.sharedSeconds(),
          1e3 * p.serialSeconds(),
          1e3 * p.waitingSeconds(),
          1e3 * p.handOverSeconds(),
          p.predictedSpeedUp());
    }
    return r;
  }
}
