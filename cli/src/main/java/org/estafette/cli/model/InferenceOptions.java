package org.estafette.cli.model;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.estafette.cli.options.TypedValues;
import org.estafette.device.ComputePrecision;
import org.estafette.format.model.BaseFormat;
import org.estafette.format.model.ModelFolder;
import org.estafette.kernel.ComputeThreads;
import org.estafette.kernel.WeightFormat;
import org.estafette.notice.Notices;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.engine.MappedModel;
import org.estafette.training.machine.ConfiguredThreads;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that use a model without training it. */
final class InferenceOptions {
  @Option(
      names = "--base-format",
      paramLabel = "F",
      description =
          "Format of the weights: bfloat16, q8_0, q4_0, or auto for that of their files. Default:"
              + " what an adapter was trained on, or else auto.")
  @Nullable String format;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Threads that compute. Default: one for each core.")
  @Nullable Integer threads;

  @Option(
      names = "--device",
      paramLabel = "D",
      description = "The CPU or GPU to use: auto, cpu, cuda:N, mps or xpu:N.")
  @Nullable String device;

  @Option(
      names = "--engine",
      paramLabel = "E",
      description = "The engine that computes: auto, java (built in) or torch (PyTorch).")
  String engine = "auto";

  /** The keys that say where to compute. A run's engine was that of the machine that trained it. */
  Settings settings() {
    return Settings.NONE
        .withOption("--engine", "engine", Processors.Engine.named(engine).toString())
        .withOption("--device", "device", device);
  }

  /** Where to compute without a run. A null precision stands for the device's fastest. */
  Processors processors(@Nullable ComputePrecision precision) {
    return new Processors(
        device == null ? "auto" : device, precision, 0, 0, Processors.Engine.named(engine), 1);
  }

  int threadCount() {
    return threads == null ? ConfiguredThreads.processors() : threads;
  }

  /** Takes the keys that stand for these options out of the settings of {@code --set}. */
  void takeFrom(Map<String, String> settings) {
    String base = settings.remove(ModelSection.BASE.name());
    String count = settings.get("compute.threads");
    format = base == null ? format : base.replace("\"", "");
    threads = count != null && count.matches("\\d{1,9}") ? Integer.valueOf(count) : threads;
  }

  /** Checks the options, and gives the calling thread its helpers. */
  ComputeThreads.Scope begin() {
    int count = threadCount();
    TypedValues.atLeast(1, "--threads", count);
    given();
    return ComputeThreads.use(count);
  }

  /** The format that was asked for; empty for none, or that of the files. */
  Optional<WeightFormat> given() {
    Optional<WeightFormat> value = ModelSection.BASE.read(format == null ? "auto" : format);
    if (value == null) {
      throw new ConfigException(
          "--base-format " + format + " (expected " + ModelSection.BASE.expected() + ")");
    }
    return value;
  }

  /** A folder's model in the format that was asked for, or else that its adapter was trained on. */
  MappedModel map(ModelFolder folder) throws IOException {
    return new MappedModel(
        folder, format == null ? BaseFormat.of(folder) : given(), Notices.printer(System.err));
  }
}
