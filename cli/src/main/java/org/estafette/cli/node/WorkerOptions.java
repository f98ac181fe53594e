package org.estafette.cli.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.actor.session.StoredModel;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.ProvidedOptions;
import org.estafette.cli.options.TypedValues;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.hub.HubData;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the workers of a joining machine use: options of {@code node} and {@code doctor --join}. */
public final class WorkerOptions {
  @Option(
      names = "--workers",
      paramLabel = "N",
      description =
          "Workers on this machine. Default: chosen from the model, cores, GPUs and memory.")
  public @Nullable Integer workers;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Threads of each worker. Default: the cores, divided among the workers.")
  @Nullable Integer threads;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description =
          "Main memory that this node may plan with, such as 6GB. Default: what is available.")
  public @Nullable String memory;

  @Option(
      names = "--data",
      paramLabel = "PATH",
      description =
          "A copy of the run's data, or data of this node's own; may be repeated. Default: fetched"
              + " from the run.")
  @Nullable List<String> data;

  @Option(
      names = "--validation",
      paramLabel = "PATH",
      description = "As --data, for the run's validation data.")
  @Nullable String validation;

  @Option(
      names = "--reward",
      paramLabel = "FILE.py:FUNCTION",
      description = "A copy of a reward function, for own data or a private run; may be repeated.")
  @Nullable List<String> rewards;

  @Option(
      names = "--base",
      paramLabel = "DIR",
      description =
          "A copy of the run's --model: a folder, or org/name. Default: fetched from the run.")
  @Nullable Path base;

  @Option(
      names = "--device",
      paramLabel = "D",
      description =
          "The CPU or GPU to use: auto, cpu, cuda:N, mps or xpu:N; several: cuda:0,cuda:1 or"
              + " cuda:*.")
  @Nullable String device;

  @Option(
      names = "--engine",
      paramLabel = "E",
      description = "The engine that computes: auto, java (built in) or torch (PyTorch).")
  @Nullable String engine;

  @Mixin
  ProvidedOptions<OptionProvider.OfWorkers> provided =
      new ProvidedOptions<>(OptionProvider.OfWorkers.class);

  /** Checks the options, and returns their settings. */
  public Settings settings() throws IOException {
    if (workers != null) {
      TypedValues.atLeast(1, "--workers", workers);
    }
    if (memory != null) {
      Processors.checkMemory(memory);
    }
    return provided
        .settings()
        .withOption("--data", "data.path", data == null ? null : locations(data))
        .withOption(
            "--validation",
            "data.validation",
            validation == null
                ? null
                : TypedValues.absolute(HubData.folder(validation, SplitUse.MEASURING, _ -> {})))
        .withOption(
            "--base",
            "model.init",
            base == null ? null : TypedValues.nameOrLocation(StoredModel.pinned(base)))
        .withOption(
            "--engine",
            "engine",
            engine == null ? null : Processors.Engine.named(engine).toString())
        .withOption("--reward", "rewards.functions", rewards)
        .withOption("--device", "device", device)
        .withOption("--memory", "compute.memory", memory)
        .withOption("--threads", "compute.threads", threads);
  }

  /** A data set keeps its name, since a run that streams it must not have it downloaded. */
  private static Object locations(List<String> given) throws IOException {
    List<String> all = new ArrayList<>();
    for (String one : given) {
      all.add(
          DataSetName.of(one) != null
              ? one
              : HubData.folder(one, SplitUse.TRAINING_AND_VALIDATION, _ -> {}).toString());
    }
    return TypedValues.dataSetting(all);
  }
}
