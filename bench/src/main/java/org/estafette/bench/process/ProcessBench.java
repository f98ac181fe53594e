package org.estafette.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.bench.Benchmarks;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.training.process.BufferDamping;
import org.estafette.training.process.ProcessShare;
import org.estafette.training.process.Processes;
import org.estafette.training.process.TrainerPlan;

/**
 * Measures how long parameters take from a worker into the arrays of a Python process and back, and
 * how long a step takes that does nothing: {@code dev/bench process [PYTHON [FLOATS [ROUNDS
 * [FILE]]]]}, with a Python that has NumPy. The baseline is a single-threaded copy.
 */
public final class ProcessBench {
  private static final String SCRIPT =
      """
      import sys
      import estafette
      import numpy as np
      worker = estafette.join({str(i): np.ones(int(sys.argv[1]) // 16, "f4") for i in range(16)})
      while True:
          worker.step(0.0)
      """;

  private ProcessBench() {}

  /** Runs the benchmark and writes its results. */
  public static void main(String[] args) throws IOException {
    String python = args.length > 0 ? args[0] : "python3";
    int n = args.length > 1 ? Integer.parseInt(args[1]) : 100_000_000;
    int rounds = args.length > 2 ? Integer.parseInt(args[2]) : 9;
    Path out = Path.of(args.length > 3 ? args[3] : "bench/results/process.json");
    Path folder = Files.createTempDirectory("estafette-bench-");
    Path script = Files.writeString(folder.resolve("client.py"), SCRIPT);
    Layout.Builder layout = Layout.builder();
    for (int i = 0; i < 16; i++) {
      layout.add(Integer.toString(i), n / 16);
    }
    TrainerPlan plan =
        new TrainerPlan(
            layout.build(),
            UnaryOperator.identity(),
            _ -> LearningRate.constant(1),
            1,
            1,
            false,
            false,
            BufferDamping.NONE,
            null,
            60,
            (steps, tokens) -> {});
    Map<String, Double> best = new LinkedHashMap<>();
    try (Processes processes =
            new Processes(
                List.of(python, script.toString(), Integer.toString(n)),
                Path.of(System.getProperty("estafette.home", ".")),
                folder,
                "",
                new ProcessShare(1, 1, "cpu"));
        LocalTrainer trainer = processes.newTrainer(0, plan)) {
      Float32Vector parameters = Float32Vector.allocate(trainer.dimension());
      Float32Vector delta = Float32Vector.allocate(trainer.dimension());
      for (int r = -2; r < rounds; r++) {
        Map<String, Double> seconds = new LinkedHashMap<>();
        seconds.put("copy", time(() -> delta.copyFrom(parameters)));
        seconds.put("to the process", time(() -> trainer.load(parameters)));
        seconds.put(
            "100 steps", time(() -> trainer.train(new TrainOrder(100, 0, 0, 0, 0), () -> false)));
        seconds.put("back", time(() -> trainer.pseudoGradient(delta)));
        if (r >= 0) {
          seconds.forEach((name, s) -> best.merge(name, s, Math::min));
        }
      }
    }
    for (String file : List.of("client.py", "trainer-0.out", "")) {
      Files.deleteIfExists(folder.resolve(file));
    }
    report(best, n, rounds, out);
  }

  private static double time(Runnable work) {
    long start = System.nanoTime();
    work.run();
    return (System.nanoTime() - start) * 1e-9;
  }

  private static void report(Map<String, Double> best, int n, int rounds, Path out)
      throws IOException {
    double copy = best.getOrDefault("copy", Double.NaN);
    best.forEach((name, s) ->
        System.out.printf(
            Locale.ROOT, "%-15s %8.2f ms, %5.2f × the rate of a copy%n", name, s * 1e3, copy / s));
    Map<String, Object> report = Benchmarks.report("process");
    report.put("floats", n);
    report.put("rounds", rounds);
    report.put("seconds", best);
    Benchmarks.write(out, report);
  }
}
