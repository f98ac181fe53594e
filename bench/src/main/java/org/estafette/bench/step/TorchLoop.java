package org.estafette.bench.step;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.IoUtil;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.device.Device;
import org.estafette.memory.Float32Vector;

/**
 * The same model, initial parameters, data and optimizer in PyTorch: a Python process that chooses
 * the fastest of its modes (torch_loop.py).
 */
final class TorchLoop implements StepLoop {
  private static final String SCRIPT = "torch_loop.py";
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Environment variables that would slow down the matrix library or give it more threads. */
  private static final List<String> UNSET_VARIABLES =
      List.of(
          "OPENBLAS_CORETYPE",
          "MKL_DEBUG_CPU_TYPE",
          "MKL_ENABLE_INSTRUCTIONS",
          "ATEN_CPU_CAPABILITY");

  /** Number of distinct batches, which are cycled. */
  private static final int BATCHES = 32;

  private final Path folder;
  private final Process process;
  private final BufferedReader answers;
  private final String description;
  private double seconds;

  /**
   * Starts the process and waits until it has chosen a mode, which takes a minute or two.
   *
   * @param python an interpreter that has PyTorch
   */
  TorchLoop(String python, StepSize size, Device device) throws IOException {
    folder = Files.createTempDirectory("torch-loop");
    write(size, device);
    ProcessBuilder builder =
        new ProcessBuilder(python, folder.resolve(SCRIPT).toString(), folder.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    UNSET_VARIABLES.forEach(builder.environment()::remove);
    builder.environment().put("OMP_NUM_THREADS", "1");
    process = builder.start();
    answers = process.inputReader();
    description = answer().asText();
  }

  /** Whether an interpreter has PyTorch. */
  static boolean isInstalled(String python) throws InterruptedException {
    try {
      return new ProcessBuilder(python, "-c", "import torch")
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException absent) {
      return false;
    }
  }

  private void write(StepSize size, Device device) throws IOException {
    try (InputStream script = getClass().getResourceAsStream(SCRIPT)) {
      Files.copy(Objects.requireNonNull(script), folder.resolve(SCRIPT));
    }
    try (LanguageModel model = size.create(device)) {
      Float32Vector first = Float32Vector.allocate(model.layout().length());
      model.initialize(first, EstafetteLoop.SEED);
      write("parameters.bin", first.segment());
      List<Map<String, Object>> tensors =
          model.layout().tensors().stream()
              .map(t ->
                  Map.<String, Object>of(
                      "name", t.name(), "shape", t.shape(), "offset", t.offset(), "size", t.size()))
              .toList();
      JSON.writeValue(
          folder.resolve("form.json").toFile(),
          Map.of(
              "config",
              size.transformersConfig(),
              "tensors",
              tensors,
              "batch",
              size.batch,
              "context",
              size.context));
    }
    int[] tokens = new int[2 * BATCHES * size.tokens()];
    Batch.Tokens batch = Batch.Tokens.of(size.batch, size.context);
    for (int step = 0; step < BATCHES; step++) {
      size.text().fill(batch, 0, step);
      int at = 2 * step * size.tokens();
      System.arraycopy(batch.inputs(), 0, tokens, at, size.tokens());
      System.arraycopy(batch.targets(), 0, tokens, at + size.tokens(), size.tokens());
    }
    write("tokens.bin", MemorySegment.ofArray(tokens));
  }

  private void write(String name, MemorySegment content) throws IOException {
    Files.write(folder.resolve(name), content.toArray(ValueLayout.JAVA_BYTE));
  }

  private JsonNode answer() throws IOException {
    String line = answers.readLine();
    if (line == null) {
      throw new IOException("PyTorch's process ended (expected an answer; its messages are above)");
    }
    return JSON.readTree(line);
  }

  /** Library, instruction set and mode. */
  String description() {
    return description;
  }

  @Override
  public double run(int steps) {
    try {
      process.getOutputStream().write((steps + "\n").getBytes(StandardCharsets.US_ASCII));
      process.getOutputStream().flush();
      JsonNode answer = answer();
      seconds += answer.get("cpu").asDouble();
      return answer.get("loss").asDouble();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public long cpuNanos() {
    return (long) (1e9 * seconds);
  }

  @Override
  public void close() {
    process.destroy();
    IoUtil.delete(folder.toFile(), false);
  }
}
