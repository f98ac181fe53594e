package org.estafette.bench.generate;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.Machine;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;

/**
 * Generates text with a Llama of 15 million parameters on one thread. Each token needs all weights,
 * so memory bandwidth limits the rate.
 *
 * <pre>
 * java @conf/jvm.options -cp … org.estafette.bench.generate.GenerateBench [FILE]
 * </pre>
 */
public final class GenerateBench {
  private static final int TOKENS = 200;
  private static final int ROUNDS = 6;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private GenerateBench() {}

  /** Runs the benchmark and writes its results. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path out = Path.of(args.length > 0 ? args[0] : "bench/results/generate.json");
    LlamaConfig config =
        new LlamaConfig(
            32_000,
            288,
            768,
            new LlamaConfig.Attention(6, 6, 48, false, false, false),
            Collections.nCopies(6, LlamaConfig.ALL),
            Rotary.standard(),
            1e-5,
            false,
            true);
    double tokens = 0;
    double bandwidth = 0;
    float read = 0;
    long bytes;
    try (Device device = Devices.open("cpu");
        LanguageModel model = config.create(device, TextLimits.ofOneText(TOKENS + 1));
        DeviceArena arena = device.allocate("parameters", model.layout().length())) {
      Float32Vector weights = Float32Vector.allocate(model.layout().length());
      bytes = weights.segment().byteSize();
      model.initialize(weights, 1);
      DeviceVector parameters = arena.all();
      device.upload(weights, parameters);
      // The baseline reads the same memory, which uses huge pages.
      Float32Vector same = Objects.requireNonNull(device.onHost(parameters));
      Generator generator = new Generator(model, parameters);
      for (int round = 0; round < ROUNDS; round++) {
        long start = THREADS.getCurrentThreadCpuTime();
        generator.generate(
            new int[] {1}, TOKENS, new Sampling(0.8, 40, round), Set.of(), token -> {});
        long between = THREADS.getCurrentThreadCpuTime();
        for (int i = 0; i < 20; i++) {
          read += ReadBandwidth.sum(same.segment());
        }
        long end = THREADS.getCurrentThreadCpuTime();
        tokens = Math.max(tokens, 1e9 * TOKENS / (between - start));
        bandwidth = Math.max(bandwidth, 20.0 * bytes / (end - between));
      }
    }
    Map<String, Object> report = Benchmarks.report("generate");
    report.put("commit", Machine.commit());
    report.put("model", config.toString());
    report.put("tokens_per_cpu_second", tokens);
    report.put("gigabytes_read_per_cpu_second", bandwidth);
    report.put("share_of_the_bandwidth", tokens * bytes / 1e9 / bandwidth);
    report.put("wanted_share_of_the_bandwidth", 0.7);
    report.put("checksum", read);
    System.out.println(Benchmarks.json(report));
    Benchmarks.write(out, report);
  }
}
