package org.estafette.bench.sampling;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.estafette.bench.Benchmarks;

/**
 * The costs of sampling through PyTorch, which only Python can count.
 *
 * <p>The counts are taken on narrow models with the real depth and adapters on all matrices. An
 * operation is a call of PyTorch that is no view, and so about one kernel. The times are those of
 * 64 answers with 128 tokens from SmolLM2-135M-Instruct in float32. Transformers has PEFT's
 * adapters merged, and runs with a dynamic and with a static cache.
 */
public final class SamplingBench {
  private SamplingBench() {}

  /** Runs {@code acceptance/sampling_costs.py} with the peers. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options =
        new LinkedHashMap<>(Map.of("--out", "bench/results/sampling.json"));
    Benchmarks.parse(args, options);
    String rows = output(output("dev/peers") + "/python", "acceptance/sampling_costs.py");
    Map<String, Object> report = Benchmarks.report("sampling");
    report.put("rows", new ObjectMapper().readTree(rows));
    System.out.println(Benchmarks.json(report));
    Benchmarks.write(Path.of(Objects.requireNonNull(options.get("--out"))), report);
  }

  private static String output(String... command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String text = process.inputReader().readAllAsString().strip();
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", command) + " has failed, for the reason above");
    }
    return text;
  }
}
