package org.estafette.training.config.section;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.device.ComputePrecision;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Where models are computed, and how much of the machine that may take.
 *
 * @param names {@code estafette.device}: one or more devices, assigned to a node's workers in turn
 * @param precision {@code estafette.compute.precision}; null for each device's fastest
 * @param threads {@code estafette.compute.threads}; 0 for an equal share of the cores
 * @param memory {@code estafette.compute.memory} in bytes; 0 for what is available
 * @param engine {@code estafette.engine}
 * @param gpuShare {@code estafette.compute.gpu-share}
 */
public record Processors(
    String names,
    @Nullable ComputePrecision precision,
    int threads,
    long memory,
    Engine engine,
    double gpuShare) {
  /** What the user has asked to compute with. */
  public enum Engine {
    AUTO,
    JAVA,
    TORCH;

    /** Throws a {@link ConfigException} if there is no engine of that name. */
    public static Engine named(String name) {
      if (ENGINE.read(name) == null) {
        throw new ConfigException("--engine " + name + " (expected auto, java or torch)");
      }
      return valueOf(name.toUpperCase(Locale.ROOT));
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static final Processors CPU = new Processors("cpu", ComputePrecision.FLOAT32);

  private static final Option<String> ENGINE =
      Option.choice(
              "engine",
              "auto",
              List.of("auto", "java", "torch"),
              "\"java\" is built in, and \"torch\" is PyTorch. \"auto\" takes PyTorch for a"
                  + " pretrained model if it has a GPU, or if only it knows the model's family"
                  + " (docs/gpu.md).")
          .in(Scope.MACHINE);
  private static final Option<String> DEVICE =
      Option.text(
              "device",
              "auto",
              "\"auto\" (a GPU if there is one), \"cpu\", \"cuda:N\", \"cuda:*\" (all GPUs),"
                  + " \"mps\" (Apple), \"xpu:N\" (Intel), or a comma-separated list that is"
                  + " assigned to workers in turn.")
          .in(Scope.MACHINE);
  private static final Option<String> PRECISION =
      Option.choice(
              "compute.precision",
              "float32",
              List.of("float32", "bfloat16", "auto"),
              "Of matrix products: \"float32\", \"bfloat16\", or \"auto\" for the faster one"
                  + " (docs/gpu.md).")
          .in(Scope.ADJUSTABLE);

  private static final Option<Optional<Integer>> THREADS =
      Option.integer(
              "compute.threads",
              1,
              Range.within(1, 1024),
              "Threads of each worker on this machine; \"auto\" divides the cores among the workers"
                  + " (docs/memory.md).")
          .or("auto")
          .in(Scope.MACHINE);

  /** No run fits into less, so a smaller number was meant to have a unit. */
  private static final String SIZE = "a size of at least 1MB with its unit, for example 6GB";

  private static final Option<Optional<Long>> MEMORY =
      Option.bytes(
              "compute.memory",
              "1GB",
              "Main memory that the run may plan with on this machine; \"auto\" for what is"
                  + " available (docs/memory.md).")
          .where(SIZE, bytes -> bytes >= 1_000_000)
          .or("auto")
          .in(Scope.MACHINE);

  private static final Option<Double> GPU_SHARE =
      Option.number(
              "compute.gpu-share",
              1,
              Range.within(0.01, 1),
              "Share of a GPU's free memory that the run may plan with. Tasks of a job that share a"
                  + " card divide it.")
          .in(Scope.MACHINE);

  public static final Keys KEYS =
      new Keys().add(ENGINE, DEVICE, PRECISION, THREADS, MEMORY, GPU_SHARE);

  /** What the run may plan with of so many free bytes of a GPU. */
  public long ofGpu(long freeBytes) {
    return gpuShare == 1 ? freeBytes : (long) (gpuShare * freeBytes);
  }

  /** These devices, with all of the machine's cores and memory. */
  public Processors(String names, @Nullable ComputePrecision precision) {
    this(names, precision, 0, 0, Engine.AUTO, 1);
  }

  public static Processors read(SectionReader v) {
    String precision = v.get(PRECISION);
    return new Processors(
        v.get(DEVICE),
        precision.equals("auto") ? null : ComputePrecision.of(precision),
        v.get(THREADS).orElse(0),
        v.get(MEMORY).orElse(0L),
        Engine.named(v.get(ENGINE)),
        v.get(GPU_SHARE));
  }

  /** Refuses a wrong value of {@code --memory}. */
  public static void checkMemory(String given) {
    if (MEMORY.read(given) == null) {
      throw new ConfigException("--memory " + given + " (expected " + SIZE + ", or auto)");
    }
  }

  /** Whether the choice of the device is ours. */
  public boolean automatic() {
    return names.strip().equals("auto");
  }

  /** The threads of each worker, if that many of them share these cores. */
  public int threadsOfEach(int workers, int processors) {
    return threads > 0 ? threads : Math.max(1, processors / Math.max(1, workers));
  }

  /** The threads for what is done once for all workers, such as the outer step and validation. */
  public int threadsOfAll(int workers, int processors) {
    return threads > 0 ? Math.max(threads, Math.min(processors, threads * workers)) : processors;
  }

  /** The same with that many threads for each worker. */
  public Processors withThreads(int other) {
    return new Processors(names, precision, other, memory, engine, gpuShare);
  }

  /** The entries of {@link #names}. */
  public List<String> entries() {
    return Stream.of(names.split(",", -1)).map(String::strip).toList();
  }
}
