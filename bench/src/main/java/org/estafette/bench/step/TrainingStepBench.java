package org.estafette.bench.step;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.estafette.algorithm.train.Muon;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.Machine;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.kernel.GemmProviders;
import org.estafette.kernel.RowKernels;
import org.jspecify.annotations.Nullable;

/**
 * Compares training steps with PyTorch and with bare matrix products, on one thread.
 *
 * <pre>
 * java @conf/jvm.options -cp … org.estafette.bench.step.TrainingStepBench \
 *     [--out bench/results/training-step.json] [--sizes S,M,LLAMA] [--rounds 5] \
 *     [--torch python3] [--more true]
 * </pre>
 *
 * <p>{@code --torch} is a Python interpreter that has PyTorch, or {@code false} for none. The two
 * loops alternate, each in a process of its own. Throughput is measured per CPU-second of the whole
 * process, which includes helper threads; the result is the best round of each.
 *
 * <p>{@code --more} also measures Muon, and two workers: by wall-clock time, which needs two idle
 * cores.
 */
public final class TrainingStepBench {
  private static final String PYTHON = "python3";
  private static final ComputePrecision FASTEST = Devices.fastestPrecision("cpu");

  private TrainingStepBench() {}

  /** Runs the benchmark, prints a table and writes the results. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("--out", "bench/results/training-step.json");
    options.put("--sizes", "S,M,LLAMA");
    options.put("--rounds", "5");
    options.put("--torch", PYTHON);
    options.put("--more", "true");
    Benchmarks.parse(args, options);
    int rounds = Integer.parseInt(options.get("--rounds"));
    String torch = python(options.get("--torch"));
    boolean more = Boolean.parseBoolean(options.get("--more"));
    List<Map<String, Object>> results = new ArrayList<>();
    for (String name : options.get("--sizes").split(",", -1)) {
      StepSize size = StepSize.valueOf(name.trim().toUpperCase(Locale.ROOT));
      results.add(measure(size, rounds, torch, more));
    }
    Map<String, Object> report = Benchmarks.report("training-step");
    report.put("commit", Machine.commit());
    report.put("gemm", GemmProviders.get().description());
    report.put("precision", FASTEST.toString());
    report.put("kernels", RowKernels.reason());
    report.put("rounds", rounds);
    report.put("results", results);
    print(results);
    Benchmarks.write(Path.of(options.get("--out")), report);
  }

  /**
   * The interpreter that an option names; null for none.
   *
   * @throws IllegalArgumentException if it was asked for and has no PyTorch
   */
  private static @Nullable String python(String option) throws InterruptedException {
    if (option.equals("false")) {
      return null;
    }
    String python = option.equals("true") ? PYTHON : option;
    if (TorchLoop.isInstalled(python)) {
      return python;
    }
    String missing = python + " has no PyTorch (pip install torch, or --torch PYTHON for another)";
    if (!option.equals(PYTHON)) {
      throw new IllegalArgumentException(missing);
    }
    System.out.println("no baseline: " + missing);
    return null;
  }

  private static Map<String, Object> measure(
      StepSize size, int rounds, @Nullable String python, boolean more)
      throws IOException, InterruptedException {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("size", size.name());
    result.put("config", size.config.toString());
    result.put("batch", size.batch);
    result.put("parameters", size.parameters());
    double ours = 0;
    double theirs = 0;
    double square = 0;
    double shapes = 0;
    Device device = Devices.open("cpu");
    int rows =
        Math.clamp(device.preferredRows(size.config.width()) / size.context, 1, size.batch)
            * size.context;
    try (TorchLoop torch = python == null ? null : new TorchLoop(python, size, device);
        EstafetteLoop estafette = new EstafetteLoop(size, FASTEST)) {
      if (torch != null) {
        result.put("compared_with", torch.description());
        // Both sides take the same number of steps, so that their losses can be compared.
        result.put("loss_after_2_steps", estafette.run(2));
        result.put("pytorch_loss_after_2_steps", torch.run(2));
      }
      warm(estafette);
      for (int round = 0; round < rounds; round++) {
        square = Math.max(square, SgemmRate.square(device));
        shapes = Math.max(shapes, SgemmRate.ofModel(device, size.config.layout(), rows));
        ours = Math.max(ours, rate(size, estafette));
        theirs = torch == null ? 0 : Math.max(theirs, rate(size, torch));
      }
      result.put("steps_watched_for_allocation", size.allocationSteps);
      result.put("bytes_allocated_in_them", estafette.allocated(2 + size.allocationSteps));
    }
    double gigaflops = size.gigaflops(ours);
    result.put("tokens_per_cpu_second", ours);
    result.put("gflops", gigaflops);
    if (python != null) {
      result.put("pytorch_tokens_per_cpu_second", theirs);
      result.put("ratio_to_pytorch", ours / theirs);
      result.put("wanted_ratio_to_pytorch", size.wantedRatio);
    }
    result.put("sgemm_gflops_2048", square);
    result.put("sgemm_gflops_of_the_models_shapes", shapes);
    result.put("ratio_to_sgemm_2048", gigaflops / square);
    result.put("ratio_to_sgemm_of_the_models_shapes", gigaflops / shapes);
    result.put("wanted_ratio_to_sgemm", 0.75);
    if (FASTEST == ComputePrecision.BFLOAT16) {
      result.put(
          "bfloat16_over_float32",
          slowdown(size, rounds, new EstafetteLoop(size, ComputePrecision.FLOAT32)));
    }
    if (more) {
      result.put(
          "muon_time_over_adamw",
          slowdown(size, rounds, new EstafetteLoop(size, FASTEST, Muon.withDefaults(0.1))));
      result.put("wanted_muon_time_over_adamw", 1.15);
      result.put("two_workers_over_one", scaling(size, rounds));
      result.put("wanted_two_workers_over_one", size.wantedScaling);
    }
    return result;
  }

  /** Runs for a few seconds, until the JIT has compiled the loop. */
  private static void warm(StepLoop loop) {
    long end = System.nanoTime() + 6_000_000_000L;
    while (System.nanoTime() < end) {
      loop.run(1);
    }
  }

  private static double rate(StepSize size, StepLoop loop) {
    long start = loop.cpuNanos();
    loop.run(size.steps);
    return 1e9 * size.tokens() * size.steps / (loop.cpuNanos() - start);
  }

  /**
   * CPU time of another loop's step relative to the usual one: the median of alternating rounds.
   * Closes the other loop.
   */
  private static double slowdown(StepSize size, int rounds, StepLoop other) {
    try (other;
        StepLoop usual = new EstafetteLoop(size, FASTEST)) {
      warm(usual);
      warm(other);
      double[] ratios = new double[rounds];
      for (int round = 0; round < rounds; round++) {
        ratios[round] = rate(size, usual) / rate(size, other);
      }
      Arrays.sort(ratios);
      return ratios[rounds / 2];
    }
  }

  /** Wall-clock throughput of two workers relative to one, in the best rounds. */
  private static double scaling(StepSize size, int rounds) throws InterruptedException {
    try (StepLoop one = new EstafetteLoop(size, FASTEST);
        StepLoop two = new EstafetteLoop(size, FASTEST)) {
      warm(one);
      double single = 0;
      double both = 0;
      for (int round = 0; round < rounds; round++) {
        long start = System.nanoTime();
        one.run(size.steps);
        single = Math.max(single, 1.0 / (System.nanoTime() - start));
        CountDownLatch go = new CountDownLatch(1);
        Thread[] threads = new Thread[2];
        for (int w = 0; w < 2; w++) {
          StepLoop loop = w == 0 ? one : two;
          threads[w] =
              Thread.ofPlatform()
                  .start(() -> {
                    await(go);
                    loop.run(size.steps);
                  });
        }
        start = System.nanoTime();
        go.countDown();
        for (Thread thread : threads) {
          thread.join();
        }
        both = Math.max(both, 2.0 / (System.nanoTime() - start));
      }
      return both / single;
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted while waiting to start", e);
    }
  }

  private static void print(List<Map<String, Object>> results) {
    for (Map<String, Object> result : results) {
      System.out.println();
      for (Map.Entry<String, Object> entry : result.entrySet()) {
        Object value = entry.getValue();
        System.out.printf(
            Locale.ROOT,
            "%-40s %s%n",
            entry.getKey(),
            value instanceof Double d ? String.format(Locale.ROOT, "%,.3f", d) : value);
      }
    }
  }
}
