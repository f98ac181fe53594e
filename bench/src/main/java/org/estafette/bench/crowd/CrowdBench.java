package org.estafette.bench.crowd;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.Machine;
import org.estafette.kernel.ComputeThreads;
import org.estafette.notice.Require;
import org.estafette.platform.Platform;

/**
 * Measures what a common round costs the coordinator, with senders that replay their pushes. Each
 * row runs in a process of its own, so that its peak memory is its own.
 *
 * <pre>
 * dev/bench crowd [--parameters 135000000] [--workers 2,16] [--codecs fragments,1-bit,8-bit]
 * </pre>
 */
public final class CrowdBench {
  private static final int WARM_UP_ROUNDS = 12;
  private static final int ROUNDS = 12;

  private CrowdBench() {}

  /**
   * @param seconds of the processors for a round, the least, the median and the most
   */
  record Row(String codec, int workers, List<Double> seconds, long peakBytes) {}

  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("--out", "bench/results/crowd.json");
    options.put("--parameters", "135000000");
    options.put("--workers", "2,16");
    options.put("--codecs", "fragments,1-bit,8-bit");
    options.put("--row", "false");
    Benchmarks.parse(args, options);
    String parameters = options.get("--parameters");
    if (Boolean.parseBoolean(options.get("--row"))) {
      Row row =
          measure(
              options.get("--codecs"),
              Integer.parseInt(options.get("--workers")),
              Integer.parseInt(parameters));
      System.out.println(new ObjectMapper().writeValueAsString(row));
      return;
    }
    List<Row> rows = new ArrayList<>();
    System.out.println(
        "| codec | pushes | processor seconds for a round | peak memory, GB |\n|---|---|---|---|");
    for (String codec : options.get("--codecs").split(",", -1)) {
      for (String workers : options.get("--workers").split(",", -1)) {
        Row row = inOwnProcess(codec, workers, parameters);
        rows.add(row);
        List<Double> s = row.seconds();
        System.out.printf(
            Locale.ROOT,
            "| %s | %s | %.2f (%.2f to %.2f) | %.2f |%n",
            codec,
            workers,
            s.get(1),
            s.get(0),
            s.get(2),
            row.peakBytes() / 1e9);
      }
    }
    Map<String, Object> report = Benchmarks.report("crowd");
    report.put("commit", Machine.commit());
    report.put("parameters", Long.parseLong(parameters));
    report.put("results", rows);
    Benchmarks.write(Path.of(options.get("--out")), report);
  }

  private static Row inOwnProcess(String codec, String workers, String parameters)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of(ProcessHandle.current().info().command().orElseThrow()));
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), CrowdBench.class.getName()));
    command.addAll(
        List.of(
            "--row", "true", "--codecs", codec, "--workers", workers, "--parameters", parameters));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    byte[] output = process.getInputStream().readAllBytes();
    Require.state(
        process.waitFor() == 0, "the row for %s workers with %s has failed", workers, codec);
    return new ObjectMapper().readValue(output, Row.class);
  }

  private static Row measure(String codec, int workers, int parameters) {
    ComputeThreads.setDefault(Runtime.getRuntime().availableProcessors());
    var system =
        (com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    double[] seconds = new double[ROUNDS];
    try (ReplayedCrowd crowd = new ReplayedCrowd(codec, workers, parameters)) {
      for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
        long before = system.getProcessCpuTime();
        crowd.round();
        seconds[Math.max(0, round)] = (system.getProcessCpuTime() - before) / 1e9;
      }
    }
    Arrays.sort(seconds);
    long peak = Platform.current().memory().peak().orElseThrow();
    return new Row(
        codec, workers, List.of(seconds[0], seconds[ROUNDS / 2], seconds[ROUNDS - 1]), peak);
  }
}
