package org.estafette.actor.cli;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.config.BundledFaultPlans;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.DataSection;
import org.estafette.actor.config.Processors;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.feature.stages.ChainSettings;
import org.estafette.actor.feed.ConfigSource;
import org.estafette.actor.feed.TableSettings;
import org.estafette.actor.model.BaseSettings;
import org.estafette.actor.model.ChatSettings;
import org.estafette.actor.model.DataSettings;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.format.data.DataSetName;
import org.estafette.format.hub.HubName;
import org.estafette.format.model.BaseFormat;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Common options of the commands that start a run. */
final class TrainingOptions {
  @Parameters(
      arity = "0..1",
      paramLabel = "CONF",
      description = "Configuration (HOCON); without one, the defaults.")
  @Nullable Path conf;

  @Option(
      names = "--data",
      paramLabel = "PATH",
      description =
          "Text or chats, also in JSON, CSV, Parquet or Arrow: a file, a folder, a zip, or"
              + " org/name on the Hub; may be repeated. Default: the Java sources of the running"
              + " JDK.")
  @Nullable List<String> data;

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
  @Nullable Path model;

  @Option(
      names = "--lora",
      description = "Train adapters of rank 16 on all matrices of --model, not its own weights.")
  boolean lora;

  @Mixin HyperparameterOptions hyperparameters = new HyperparameterOptions();

  @Mixin BaseOption base = new BaseOption();

  @Option(
      names = "--base-format",
      paramLabel = "F",
      description =
          "Format of the frozen model with --lora: bfloat16, q8_0 or q4_0. Default: as stored, or"
              + " smaller if memory is short.")
  @Nullable String baseFormat;

  @Option(
      names = "--tokenizer",
      paramLabel = "PATH",
      description =
          "A tokenizer.json, a folder that contains one, or org/name; the same as data.tokenizer.")
  @Nullable Path tokenizer;

  @Mixin ChatOptions chats = new ChatOptions();

  @Mixin TableFlags table = new TableFlags();

  @Option(
      names = "--modality",
      paramLabel = "NAME=COLUMNS",
      description = "A group of a table's columns, such as blood=crp,glucose; may be repeated.")
  List<String> modalities = List.of();

  @Option(
      names = "--loss",
      paramLabel = "NAME",
      description =
          "cross-entropy, dpo, fedbr, noisy-softmax or a class. Default: dpo if the data is"
              + " preferences.")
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
      names = "--stages",
      paramLabel = "N",
      description =
          "Divide each worker's layers among N machines, processes or threads. Default: auto, only"
              + " if the model does not fit.")
  @Nullable String stages;

  @Option(
      names = "--paths",
      paramLabel = "AxB",
      description =
          "Train a mixture of paths: levels of layers with A, B, ... alternative modules, such as"
              + " 2x2. Each worker holds one path.")
  @Nullable String paths;

  @Option(
      names = "--regions",
      paramLabel = "A,B",
      description =
          "Give each of these regions a server of its own, so that only this server uses the slow"
              + " link to the main one.")
  @Nullable String regions;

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
      description = "auto, cpu, cuda:N, mps or xpu:N; several: cuda:0,cuda:1 or cuda:*.")
  @Nullable String device;

  @Option(names = "--engine", paramLabel = "E", description = "auto, java or torch (PyTorch).")
  @Nullable String engine;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Run folder. Default: a new one below runs/.")
  @Nullable Path out;

  @Option(
      names = "--resume",
      description = "Continue from the last checkpoint of --out DIR, or of the newest run.")
  boolean resume;

  @Option(
      names = "--set",
      paramLabel = "key=value",
      description = "Sets a configuration key; may be repeated.")
  List<String> set = List.of();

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

  /** Settings that apply unless the configuration or the command line overrides them. */
  Map<String, String> defaults = Map.of();

  /**
   * Whether the caller adds the digests of a new run's model itself, once the run is sure to start.
   */
  boolean digestLater;

  private @Nullable PretrainedSettings pretrained;

  /** What follows from the stored model that the run starts from; overrides all else. */
  private final Map<String, String> derived = new LinkedHashMap<>();

  /** Whether the options ask for adapters with the defaults of {@code --lora}. */
  boolean adapters() {
    return lora || hyperparameters.rank != null;
  }

  /** Reads what kind of model {@code --model} names. Must come before the configuration is read. */
  void openModel() throws IOException {
    derived.clear();
    if (model != null) {
      pretrained = PretrainedSettings.of(model, base.folder);
      defaults = new LinkedHashMap<>(pretrained.defaults());
      if (adapters()) {
        defaults.putAll(FineTuneDefaults.lora(pretrained.folder(), parse(set)));
        BaseFormat.of(pretrained.folder())
            .ifPresent(format -> defaults.put("model.base", format.toString()));
      }
    }
  }

  /** As {@link #openModel()}, for a resumed run: names keep the commits that it began with. */
  void openModel(Path recorded) throws IOException {
    if (model != null) {
      RunConfig begun = ConfigReader.recorded(recorded, Map.of());
      model = BaseSettings.asBegun(begun, model);
      base.folder = base.folder == null ? null : BaseSettings.asBegun(begun, base.folder);
    }
    openModel();
  }

  Map<String, String> settings() {
    Map<String, String> settings =
        new LinkedHashMap<>(pretrained == null ? Map.of() : pretrained.settings());
    put(settings, "data.path", data == null ? null : dataSetting(data));
    put(settings, "data.validation", validation == null ? null : shareOrLocation(validation));
    settings.putAll(chats.settings());
    settings.putAll(table.settings());
    TableFlags.put(settings, "data.table.modalities", modalities);
    put(settings, "data.tokenizer", tokenizer == null ? null : nameOrLocation(tokenizer));
    put(settings, "loss.kind", loss == null ? null : quoted(loss));
    settings.putAll(ScoreOptions.settings(score, answerTokens));
    put(settings, "model.base", baseFormat == null ? null : quoted(baseFormat));
    put(settings, "workers.count", workers);
    put(settings, "stages.count", stages == null ? null : countOrWord(stages));
    put(settings, "paths.modules", paths == null ? null : quoted(paths));
    if (regions != null) {
      settings.put(
          "regions.names",
          Stream.of(regions.split(",", -1))
              .map(name -> quoted(name.strip()))
              .collect(Collectors.joining(", ", "[", "]")));
    }
    put(settings, "compute.threads", threads);
    put(settings, "tokens", tokens);
    put(settings, "epochs", epochs);
    put(settings, "seed", seed);
    put(settings, "engine", engine == null ? null : Processors.Engine.named(engine));
    put(settings, "device", device == null ? null : quoted(device));
    if (faults != null) {
      settings.put("faults.plan", quoted(faultPlan(faults)));
      settings.put("faults.enabled", "true");
    }
    hyperparameters.check(parse(set).keySet());
    settings.putAll(hyperparameters.settings());
    settings.putAll(parse(set));
    settings.putAll(derived);
    return settings;
  }

  /** Parses the {@code key=value} pairs of {@code --set}. */
  static Map<String, String> parse(List<String> pairs) {
    return parse("--set", pairs);
  }

  /**
   * Parses {@code key=value} pairs.
   *
   * @param what the option that precedes them, for messages
   */
  static Map<String, String> parse(String what, List<String> pairs) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String pair : pairs) {
      int at = pair.indexOf('=');
      if (at < 1) {
        throw new ConfigException(what + " " + pair + " (expected " + what + " key=value)");
      }
      settings.put(pair.substring(0, at).strip(), pair.substring(at + 1).strip());
    }
    return settings;
  }

  /** Rejects an option whose value is below the minimum. */
  static void atLeast(double min, String option, double value) {
    if (!(value >= min)) {
      String given = value % 1 == 0 ? String.valueOf((long) value) : String.valueOf(value);
      throw new ConfigException(option + " " + given + " (expected >= " + (long) min + ")");
    }
  }

  /** A string literal for HOCON or JSON. */
  static String quoted(Object text) {
    return ConfigUtil.quoteString(text.toString());
  }

  /** The absolute path, quoted. */
  static String absolute(Path path) {
    return quoted(path.toAbsolutePath().normalize());
  }

  /** A name on the Hub as it is, anything else as an absolute path; quoted. */
  static String nameOrLocation(Path given) {
    return HubName.of(given) == null
        ? absolute(given)
        : quoted(Platform.current().fileNames().withSlashes(given));
  }

  /** The value of {@code data.path} for the values of {@code --data}. */
  static String dataSetting(List<String> given) {
    return DataSection.setting(given.stream().map(TrainingOptions::dataLocation).toList());
  }

  /** The name of a data set as it is, anything else as an absolute path. */
  private static String dataLocation(String given) {
    return DataSetName.of(given) != null
        ? given
        : Path.of(given).toAbsolutePath().normalize().toString();
  }

  /** A whole number as it is, anything else quoted. */
  static String countOrWord(String given) {
    return given.matches("[0-9]{1,9}") ? given : quoted(given);
  }

  /** A number as it is, anything else as for {@code --data}. */
  private static String shareOrLocation(String given) {
    boolean number = given.matches("[0-9]*\\.?[0-9]+") && !Files.exists(Path.of(given));
    return number ? given : quoted(dataLocation(given));
  }

  private static void put(Map<String, String> map, String key, @Nullable Object value) {
    if (value != null) {
      map.put(key, value.toString());
    }
  }

  /**
   * The configuration that the options describe.
   *
   * @param recorded that of the run to be resumed; null for a new run
   */
  RunConfig read(@Nullable Path recorded) {
    return hyperparameters.applyTo(tuned(recorded), userSets(HyperparameterOptions.ACCUMULATE));
  }

  private RunConfig tuned(@Nullable Path recorded) {
    RunConfig config = readWithDefaults(recorded);
    Map<String, String> ofTable = recorded == null ? TableDefaults.of(config) : Map.of();
    if (!ofTable.isEmpty()) {
      defaults = new LinkedHashMap<>(defaults);
      defaults.putAll(ofTable);
      config = readWithDefaults(null);
    }
    String ofSchedule = ChainSettings.usualOptimizer(config).orElse(null);
    if (ofSchedule == null || !"adamw".equals(defaults.get("inner.optimizer"))) {
      return config;
    }
    // For this reading only: the schedule may change once the data has given the size of a step.
    defaults.put("inner.optimizer", ofSchedule);
    try {
      return readWithDefaults(recorded);
    } finally {
      defaults.put("inner.optimizer", "adamw");
    }
  }

  private RunConfig readWithDefaults(@Nullable Path recorded) {
    Map<String, String> own = new LinkedHashMap<>(defaults);
    for (Path file : new Path[] {conf, recorded}) {
      own.keySet().removeIf(key -> file != null && ConfigReader.sets(file, key));
    }
    if (conf == null) {
      own.remove("tuning"); // It is on anyway, and by name it would change what a count means.
    }
    if (model != null && recorded == null && !hasLength()) {
      own.put("epochs", "auto");
    }
    own.putAll(settings());
    if (conf == null) {
      return recorded == null ? ConfigReader.read(null, own) : ConfigReader.recorded(recorded, own);
    }
    try {
      return recorded == null
          ? ConfigReader.read(conf, own)
          : ConfigReader.resumed(recorded, conf, own);
    } catch (ConfigException e) {
      if (Files.exists(conf) && !conf.toString().matches(".*\\.(conf|json|hocon)")) {
        throw new ConfigException(e.getMessage() + "\n  to train on it as data: --data " + conf, e);
      }
      throw e;
    }
  }

  private boolean hasLength() {
    return tokens != null || epochs != null || userSets("tokens") || userSets("epochs");
  }

  /** Reads the configuration of a new run again, as a {@link ConfigSource}. */
  RunConfig readWithData(RunConfig first, Dataset dataset, Map<String, String> settled) {
    if (pretrained != null) {
      long length = Long.parseLong(settled.getOrDefault("tokens", String.valueOf(first.tokens())));
      defaults.putAll(FineTuneDefaults.of(first, dataset, length));
    }
    if (!hasLength()) {
      TableSettings.columns(first)
          .ifPresent(
              all -> defaults.put("tokens", String.valueOf(TableDefaults.tokens(all.rows()))));
    }
    derived.putAll(settled);
    boolean usualRate = pretrained != null && !userSets("inner.rate");
    derived.putAll(LossSettings.of(read(null), dataset, usualRate));
    return read(null);
  }

  /** As {@link #read}, with the settings that tie the run to the model it starts from. */
  RunConfig readWithBase(@Nullable Path recorded) throws IOException {
    RunConfig config = read(recorded);
    if (lora && config.model().lora().isEmpty()) {
      throw new ConfigException(
          recorded == null && model == null
              ? "--lora without a model to adapt (expected --model MODEL as well)"
              : "--lora for a run with model.lora.rank = 0, which trains all weights (expected"
                  + " only one of the two)");
    }
    checkRank(config, recorded);
    if (answerTokens != null && config.output().evaluation().judge().isEmpty()) {
      throw new ConfigException("--answer-tokens without --score (expected both, or neither)");
    }
    if (recorded != null) {
      derived.putAll(BaseSettings.keptCommits(recorded, config));
      config = read(recorded);
    }
    if (pretrained == null) {
      derived.putAll(base.settings(config));
    } else if (recorded == null) {
      pretrained.checkTokenizer(config);
    }
    if (config.model().init().isEmpty()) {
      Map<String, String> commit = BaseSettings.recorded(config, recorded != null);
      derived.putAll(commit); // That of the tokenizer, if it is given by name.
      return commit.isEmpty() ? config : read(recorded);
    }
    if (recorded != null && (conf != null || model != null)) {
      Map<String, String> kept =
          BaseSettings.kept(ConfigReader.recorded(recorded, Map.of()), config);
      kept.keySet().removeAll(parse(set).keySet());
      derived.putAll(kept);
    }
    Map<String, String> given = settings();
    if (recorded == null
        && !given.containsKey("model.digest")
        && (given.containsKey("model.init") || given.containsKey("data.tokenizer"))) {
      derived.put("model.digest", quoted("")); // The file may be a copy of another run's.
    }
    derived.putAll(
        recorded == null && digestLater
            ? BaseSettings.withoutDigest(read(null), false)
            : BaseSettings.recorded(read(recorded), recorded != null));
    return read(recorded);
  }

  private void checkRank(RunConfig config, @Nullable Path recorded) {
    Integer rank = hyperparameters.rank;
    if (rank == null) {
      return;
    }
    if (recorded == null
        && model == null
        && (config.model().init().isEmpty() || !fileHasAdapters())) {
      throw new ConfigException(
          "--rank " + rank + " without a model to adapt (expected --model MODEL as well)");
    }
    if (recorded != null) {
      int begun =
          ConfigReader.recorded(recorded, Map.of()).model().lora().map(LoraConfig::rank).orElse(0);
      if (begun != rank) {
        throw new ConfigException(
            "--rank "
                + rank
                + " for a run that "
                + (begun == 0 ? "trains all weights" : "began with rank " + begun)
                + " (expected no --rank with --resume, or a new run)");
      }
    }
  }

  /** Whether there are adapters without {@code --rank}, whose defaults need {@code --model}. */
  private boolean fileHasAdapters() {
    Map<String, String> others = settings();
    others.remove(HyperparameterOptions.RANK);
    return conf != null && ConfigReader.read(conf, others).model().lora().isPresent();
  }

  /** As {@link #readWithBase} for a new run, with the settings that follow from its chats. */
  RunConfig readNew() throws IOException {
    return withChats(withRules(readWithBase(null)));
  }

  /** As {@link #readNew}, but without the digests of the model's files, which take long. */
  RunConfig readWithoutWeights() throws IOException {
    RunConfig config = read(null);
    if (pretrained != null) {
      pretrained.checkTokenizer(config);
    }
    derived.putAll(DataSettings.commits(config));
    return withChats(withRules(read(null)));
  }

  private RunConfig withRules(RunConfig config) throws IOException {
    Map<String, String> settings = DataSettings.rules(config, this::userSets, false);
    derived.putAll(settings);
    return settings.isEmpty() ? config : read(null);
  }

  private RunConfig withChats(RunConfig config) throws IOException {
    Map<String, String> settings = ChatSettings.of(config, this::userSets, false);
    derived.putAll(settings);
    return settings.isEmpty() ? config : read(null);
  }

  /** Whether an option for this key, {@code --set} or the file gives it a value. */
  boolean userSets(String key) {
    if (hyperparameters.given().containsKey(key)) {
      // --batch is the step, which may still be computed in smaller batches.
      return !key.equals(HyperparameterOptions.BATCH);
    }
    return parse(set).keySet().stream().map(ConfigReader::currentName).anyMatch(key::equals)
        || (conf != null && ConfigReader.sets(conf, key));
  }

  /** The file at that path, or the bundled plan with that name. */
  private static Path faultPlan(String given) {
    Path file = Path.of(given);
    if (Files.isRegularFile(file)) {
      return file.toAbsolutePath().normalize();
    }
    return BundledFaultPlans.find(given)
        .orElseThrow(() ->
            new ConfigException(
                "--faults "
                    + given
                    + " (expected a file, or one of "
                    + String.join(", ", BundledFaultPlans.names())
                    + ")"));
  }
}
