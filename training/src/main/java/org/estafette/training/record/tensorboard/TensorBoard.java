package org.estafette.training.record.tensorboard;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;
import org.estafette.notice.Texts;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RewardText;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.Telemetry;
import org.estafette.training.record.extra.ReportExtension;
import org.jspecify.annotations.Nullable;

/**
 * Writes a run's progress to {@code tensorboard/events.out.tfevents.…} in its folder. The step is
 * the number of tokens. A resumed run adds another file, which TensorBoard shows as a continuation.
 * Called by one thread.
 *
 * <p>This output is optional: if writing fails, that is reported once and the run continues.
 */
public final class TensorBoard implements AutoCloseable {
  private static final double GIB = 1L << 30;

  private final @Nullable FileChannel file;
  private final DoubleSupplier clock;
  private final Consumer<String> onFailure;
  private final boolean isFirstFile;
  private double beganAt = Double.NaN;
  private boolean failed;

  private TensorBoard(
      @Nullable FileChannel file,
      boolean isFirstFile,
      DoubleSupplier clock,
      Consumer<String> onFailure) {
    this.file = file;
    this.isFirstFile = isFirstFile;
    this.clock = clock;
    this.onFailure = onFailure;
  }

  /**
   * Creates a file, or an object that does nothing.
   *
   * @param clock seconds since 1970
   * @param onFailure called once if writing fails
   * @throws IOException if the file cannot be created
   */
  public static TensorBoard open(
      boolean enabled, RunFolder folder, DoubleSupplier clock, Consumer<String> onFailure)
      throws IOException {
    if (!enabled) {
      return new TensorBoard(null, false, clock, onFailure);
    }
    Path directory = folder.path().resolve("tensorboard");
    boolean first = !Files.exists(directory);
    Files.createDirectories(directory);
    double now = clock.getAsDouble();
    // TensorBoard orders the files by name.
    String name = Texts.format("events.out.tfevents.%010d.estafette", (long) now);
    Path path = directory.resolve(name);
    for (int i = 2; Files.exists(path); i++) {
      path = directory.resolve(name + "." + i);
    }
    FileChannel file =
        FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    TensorBoard board = new TensorBoard(file, first, clock, onFailure);
    board.write(EventMessage.version(now));
    return board;
  }

  /**
   * The run goes on from a checkpoint. TensorBoard is told to drop what came after it; a folder
   * without files, such as that of a copy, gets what came before.
   *
   * @param past the run's lines up to the checkpoint
   */
  public void goOnFrom(double seconds, long tokens, List<Metric> past) {
    double now = clock.getAsDouble();
    if (isFirstFile) {
      beganAt = now - seconds;
      past.forEach(this::append);
      beganAt = Double.NaN;
    } else {
      // TensorBoard takes the first start that it sees for the run's beginning, and drops nothing.
      write(EventMessage.start(now, tokens + 1));
      write(EventMessage.start(now, tokens + 1));
    }
  }

  /** Passes metrics to another consumer first, then writes those that TensorBoard shows. */
  public Consumer<Metric> after(Consumer<Metric> other) {
    return file == null ? other : other.andThen(this::append);
  }

  private void append(Metric metric) {
    if (failed || !(metric instanceof Metric.ProgressPoint point)) {
      return;
    }
    if (Double.isNaN(beganAt)) {
      // A resumed run continues its checkpoint's clock, and a simulated run's clock is virtual.
      beganAt = clock.getAsDouble() - point.seconds();
    }
    double at = beganAt + point.seconds();
    Map<String, Double> values = training(point);
    if (point.tokensOfValidation() == point.reportedTokens()) {
      values.putAll(validation(point));
    } else if (point.hasValidation()) {
      write(EventMessage.scalars(at, point.tokensOfValidation(), validation(point)));
    }
    write(EventMessage.scalars(at, point.reportedTokens(), values));
    if (point.sample() != null) {
      write(EventMessage.text(at, point.tokensOfValidation(), "sample", verbatim(point.sample())));
    }
    if (point.rewards() != null && !point.rewards().samples().isEmpty()) {
      String answers =
          point.rewards().samples().stream()
              .map(a -> a.question() + "\n[reward " + RewardText.mark(a) + "] " + a.answer())
              .collect(Collectors.joining("\n\n"));
      write(EventMessage.text(at, point.tokens(), "answers", verbatim(answers)));
    }
  }

  /** TensorBoard renders text as Markdown; indenting keeps it verbatim. */
  private static String verbatim(String text) {
    return text.lines().map(line -> "    " + line).collect(Collectors.joining("\n"));
  }

  private static Map<String, Double> validation(Metric.ProgressPoint p) {
    Map<String, Double> values = new LinkedHashMap<>();

    put(values, "loss/validation", p.validationLoss());
    for (ReportExtension one : Extensions.all(ReportExtension.class)) {
      one.curves(p.extras()).forEach((tag, value) -> put(values, tag, value));
    }
    if (p.sourceLosses() != null) {
      p.sourceLosses()
          .forEach((source, loss) -> put(values, "loss/validation_by_source/" + source, loss));
    }
    put(values, "accuracy/validation", p.validationAccuracy());
    put(values, "score/held_out", p.heldOut() == null ? Double.NaN : p.heldOut().value());
    return values;
  }

  private static Map<String, Double> training(Metric.ProgressPoint p) {
    Map<String, Double> values = new LinkedHashMap<>();
    put(values, "loss/train", p.trainLoss());
    if (p.rewards() != null) {
      put(values, "run/answers", (double) p.rewards().answers());
    }
    Telemetry t = p.telemetry();
    if (t != null) {
      put(values, "train/learning_rate", t.learningRate());
      put(values, "train/gradient_norm", t.gradientNorm());
      put(values, "run/memory_gib", t.memoryBytes() == null ? null : t.memoryBytes() / GIB);
      put(values, "run/processors", t.processors());
      put(
          values,
          "run/gpu_memory_gib",
          t.gpuMemoryBytes() == null ? null : t.gpuMemoryBytes() / GIB);
      put(values, "run/gpu_busy", t.gpuBusy());
      t.figures().forEach((name, value) -> put(values, "figures/" + name, value));
    }
    put(values, "run/tokens_per_second", p.tokensPerSecond());
    put(values, "run/version", (double) p.version());
    put(values, "run/workers", (double) p.workers());
    if (p.exchanges() == null) {
      put(values, "staleness/mean", p.staleness().mean());
      put(values, "staleness/max", (double) p.staleness().max());
    } else {
      put(values, "consensus/distance", p.exchanges().consensus());
    }
    return values;
  }

  private static void put(Map<String, Double> values, String tag, @Nullable Double value) {
    if (value != null && !value.isNaN()) {
      values.put(tag, value);
    }
  }

  private void write(byte[] event) {
    if (file == null) {
      return;
    }
    try {
      ByteBuffer frame = TfRecord.frame(event);
      while (frame.hasRemaining()) {
        file.write(frame);
      }
    } catch (IOException e) {
      failed = true;
      onFailure.accept("stopped writing TensorBoard's file: " + e);
    }
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
