package org.estafette.bench.speedup;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.bench.Benchmarks;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.reproduce.Experiments;
import org.estafette.lab.reproduce.ResultFolder;

/** Measures the speedup from several workers, for {@code docs/results/speedup}. */
public final class SpeedupBench {
  private SpeedupBench() {}

  /**
   * Arguments: {@code --data FILE}, a text; {@code --large true} for four workers with the GPT of
   * conf/shakespeare.conf; {@code --quick true} for fewer runs; {@code --seeds 2}; {@code --out
   * DIR}.
   */
  public static void main(String[] args) throws Exception {
    Map<String, String> options = new TreeMap<>();
    options.put("--data", "");
    options.put("--large", "false");
    options.put("--quick", "false");
    options.put("--seeds", "2");
    options.put("--out", "docs/results/speedup");
    Benchmarks.parse(args, options);
    if (options.get("--data").isEmpty()) {
      throw new IllegalArgumentException(
          "no --data (expected a text, such as tinyshakespeare.txt)");
    }
    Path data = Path.of(options.get("--data"));
    boolean quick = Boolean.parseBoolean(options.get("--quick"));
    boolean large = Boolean.parseBoolean(options.get("--large"));
    int seeds = Integer.parseInt(options.get("--seeds"));
    Experiment experiment =
        large
            ? Experiments.largeSpeedup(data.toString())
            : Experiments.speedup(data.toString(), seeds);
    long start = System.nanoTime();
    ExperimentResult found =
        experiment.run(
            new Experiment.Effort(quick, 0),
            line ->
                System.out.printf(
                    Locale.ROOT, "%6.0f s  %s%n", (System.nanoTime() - start) * 1e-9, line));
    Path out = Path.of(options.get("--out"));
    ResultFolder.write(out, experiment, found, "`" + command(data, large, quick, seeds) + "`");
    found
        .claims()
        .forEach(c -> System.out.println(c.holds() + "  " + c.text() + ": " + c.measured()));
    System.out.println("written: " + out);
  }

  private static String command(Path data, boolean large, boolean quick, int seeds) {
    return "dev/bench speedup --data "
        + data.getFileName()
        + (large ? " --large true" : "")
        + (quick ? " --quick true" : "")
        + (seeds == 2 || large || quick ? "" : " --seeds " + seeds);
  }
}
