package org.estafette.cli.train;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.estafette.actor.session.PretrainedModel;
import org.estafette.cli.options.BaseOption;
import org.estafette.cli.options.ChatOptions;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.ProvidedOptions;
import org.estafette.cli.options.ScoreOptions;
import org.estafette.cli.options.TypedValues;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.faultplan.BundledFaultPlans;
import org.estafette.training.config.rule.Preset;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.model.FoundSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Common options of the commands that start a run. */
public final class TrainingOptions {
  @Parameters(
      arity = "0..1",
      paramLabel = "CONF",
      description = "Configuration (HOCON); without one, the defaults.")
  @Nullable Path conf;

  @Option(
      names = "--data",
      paramLabel = "PATH",
      description =
          "Text, chats (SFT), preferences (DPO) or problems (GRPO), also in JSON, CSV, Parquet or"
              + " Arrow: a file, a folder, a zip, or org/name on the Hub; may be repeated. Default:"
              + " the Java sources of the running JDK.")
  public @Nullable List<String> data;

  @Option(
      names = "--validation",
      paramLabel = "PATH",
      description =
          "Validation data, or a share of --data. Default: its validation files, or else 0.1.")
  @Nullable String validation;

  @Option(
      names = "--model",
      paramLabel = "MODEL",
      description =
          "Model to fine-tune: org/name[@revision] on the Hugging Face Hub, the folder of a model"
              + " or adapter, or a checkpoint.")
  public @Nullable Path model;

  @Option(
      names = "--lora",
      description =
          "Train LoRA adapters of rank 16 on all matrices of --model, and freeze its weights.")
  boolean lora;

  @Option(
      names = "--from-scratch",
      description =
          "Pre-train --model from random weights: take only its configuration and its tokenizer.")
  boolean fromScratch;

  @Mixin HyperparameterOptions hyperparameters = new HyperparameterOptions();

  @Mixin RewardOptions rewards = new RewardOptions();

  @Mixin public BaseOption base = new BaseOption();

  @Option(
      names = "--base-format",
      paramLabel = "F",
      description =
          "Format of the frozen model with --lora: bfloat16, or q8_0 or q4_0 for QLoRA. Default: as"
              + " stored, or smaller if memory is short.")
  @Nullable String baseFormat;

  @Option(
      names = "--tokenizer",
      paramLabel = "PATH",
      description =
          "A tokenizer.json, a folder that contains one, or org/name; the same as data.tokenizer.")
  public @Nullable Path tokenizer;

  @Mixin public ChatOptions chats = new ChatOptions();

  @Mixin
  ProvidedOptions<OptionProvider.OfRun> provided =
      new ProvidedOptions<>(OptionProvider.OfRun.class);

  @Option(
      names = "--loss",
      paramLabel = "NAME",
      description =
          "The loss: cross-entropy, dpo, fedbr, noisy-softmax or a class. Default: dpo if the data"
              + " is preferences.")
  @Nullable String loss;

  @Option(
      names = "--score",
      paramLabel = "SCORE",
      description = "Judge the answers to held-out chats, before and after: " + ScoreOptions.SCORES)
  @Nullable String score;

  @Option(names = "--answer-tokens", paramLabel = "N", description = ScoreOptions.ANSWER_TOKENS)
  @Nullable Integer answerTokens;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description =
          "Number of workers. Default: `train` chooses it from the model, cores, GPUs and memory;"
              + " `simulate` has 2.")
  @Nullable Integer workers;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Threads of each worker. Default: the cores, divided among the workers.")
  @Nullable Integer threads;

  @Option(
      names = "--tokens",
      paramLabel = "N",
      description = "Tokens to train on, over all workers.")
  @Nullable Long tokens;

  @Option(
      names = "--epochs",
      paramLabel = "N",
      description =
          "Passes over the data, instead of --tokens; may be a fraction. Default with --model: 1"
              + " to 3, by the data's size.")
  @Nullable Double epochs;

  @Option(names = "--seed", paramLabel = "N", description = "Random seed.")
  @Nullable Long seed;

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

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Run folder. Default: a new one below runs/.")
  @Nullable Path out;

  @Option(
      names = "--resume",
      preprocessor = FolderChoice.AfterResume.class,
      description =
          "Continue from the last checkpoint of a run: --resume DIR, or else that of --out or the"
              + " newest one. --resume CHECKPOINT continues a copy of the run, in --out.")
  boolean resume;

  @Option(
      names = "--set",
      paramLabel = "key=value",
      description = "Sets a configuration key; may be repeated.")
  public List<String> set = List.of();

  @Option(
      names = "--faults",
      paramLabel = "PLAN",
      description = "Faults to inject: a plan (HOCON), or one of conf/faults.")
  @Nullable String faults;

  @Option(names = "--plain", description = "Plain lines instead of a progress line.")
  boolean plain;

  @Option(
      names = "--json",
      description =
          "Print the summary as JSON on standard output; the rest goes to standard error.")
  boolean json;

  /** Whether the options ask for adapters with the defaults of {@code --lora}. */
  boolean adapters() {
    return lora || hyperparameters.rank != null;
  }

  /** What the options and the file ask for. No model or data is opened. */
  public Request request() {
    return request(ConfigReader::file);
  }

  Request request(Function<Path, Settings> reader) {
    checkFromScratch();
    Settings given = settings();
    try {
      Request own = Request.of(given);
      Request request =
          hyperparameters.withWholeStep(conf == null ? own : own.withFile(reader.apply(conf)));
      return adapters()
          ? request.with(Preset.ADAPTERS)
          : fromScratch ? request.with(Preset.FROM_SCRATCH) : request;
    } catch (ConfigException e) {
      if (conf != null && Files.exists(conf) && !namesConfiguration()) {
        throw new ConfigException(e.getMessage() + "\n  to train on it as data: --data " + conf, e);
      }
      throw e;
    }
  }

  private void checkFromScratch() {
    if (fromScratch && model == null) {
      throw new ConfigException(
          "--from-scratch without --model (expected the model whose configuration to take; a run"
              + " without --model begins with random weights anyway)");
    }
    if (fromScratch && (adapters() || base.folder != null || baseFormat != null)) {
      throw new ConfigException(
          "--from-scratch with --lora, --rank, --base or --base-format (expected none of them:"
              + " adapters need a trained model)");
    }
  }

  /** Opens {@code --model}, which is given. */
  PretrainedModel openModel(Request request) throws IOException {
    Path given = Objects.requireNonNull(model);
    return fromScratch
        ? PretrainedModel.withoutWeights(request, given)
        : PretrainedModel.open(request, given, base.folder);
  }

  /** Whether the argument has the extension of a configuration. */
  boolean namesConfiguration() {
    return conf != null && conf.toString().matches(".*\\.(conf|json|hocon)");
  }

  private Settings settings() {
    Map<String, String> pairs = TypedValues.parse(set);
    hyperparameters.check(pairs.keySet());
    return ConfigReader.set(pairs)
        .over(hyperparameters.settings())
        .over(rewards.settings())
        .over(chats.settings())
        .over(provided.settings())
        .over(ScoreOptions.settings(score, answerTokens))
        .over(ownSettings());
  }

  private Settings ownSettings() {
    return Settings.NONE
        .withOption("--data", "data.path", data == null ? null : TypedValues.dataSetting(data))
        .withOption(
            "--validation",
            "data.validation",
            validation == null ? null : TypedValues.shareOrLocation(validation))
        .withOption(
            "--tokenizer",
            "data.tokenizer",
            tokenizer == null ? null : TypedValues.nameOrLocation(tokenizer))
        .withOption("--loss", "loss.kind", loss)
        .withOption("--base-format", "model.base", baseFormat)
        .withOption("--workers", "workers.count", workers)
        .withOption("--threads", "compute.threads", threads)
        .withOption("--tokens", "tokens", tokens)
        .withOption("--epochs", "epochs", epochs)
        .withOption("--seed", "seed", seed)
        .withOption(
            "--engine",
            "engine",
            engine == null ? null : Processors.Engine.named(engine).toString())
        .withOption("--device", "device", device)
        .withOption("--faults", "faults.plan", faults == null ? null : faultPlan(faults))
        .withOption("--faults", "faults.enabled", faults == null ? null : true);
  }

  /** Adds {@code --model} and {@code --base} to a request, and refuses unsuitable options. */
  public Request withModel(Request request) throws IOException {
    PretrainedModel pretrained = model == null ? null : openModel(request);
    Request all =
        FoundSettings.withKeptCommits(pretrained == null ? request : pretrained.addTo(request));
    RunConfig config = all.resolve();
    hyperparameters.checkRate(config);
    if (lora && config.model().lora().isEmpty()) {
      throw new ConfigException(
          all.isNew() && model == null
              ? "--lora without a model to adapt (expected --model MODEL as well)"
              : "--lora for a run with model.lora.rank = 0, which trains all weights (expected"
                  + " only one of the two)");
    }
    hyperparameters.checkRank(all);
    if (answerTokens != null && config.output().evaluation().judge().isEmpty()) {
      throw new ConfigException(
          "--answer-tokens without --score or --reward (expected one of them as well)");
    }
    if (pretrained == null) {
      return all.withFound(base.settings(config));
    }
    if (all.isNew()) {
      pretrained.checkTokenizer(config);
    }
    return all;
  }

  /** The file at that path, or the bundled plan with that name. */
  private static Path faultPlan(String given) {
    Path file = Path.of(given);
    if (Files.isRegularFile(file)) {
      return file.toAbsolutePath().normalize();
    }
    return BundledFaultPlans.find(given)
        .orElseThrow(() ->
            ConfigException.formatted(
                "--faults %s (expected a file, or one of %s)",
                given, String.join(", ", BundledFaultPlans.names())));
  }
}
