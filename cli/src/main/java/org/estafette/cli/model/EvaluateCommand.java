package org.estafette.cli.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.actor.session.PretrainedModel;
import org.estafette.actor.session.RecommendedModel;
import org.estafette.actor.session.StoredModel;
import org.estafette.algorithm.data.CountedValidation;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.loss.CrossEntropy;
import org.estafette.algorithm.loss.Dpo;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.algorithm.train.GradientReport;
import org.estafette.cli.options.BaseOption;
import org.estafette.cli.options.ChatOptions;
import org.estafette.cli.options.ProvidedOptions;
import org.estafette.cli.options.ScoreOptions;
import org.estafette.cli.options.TypedValues;
import org.estafette.cli.print.ReadProgressPrinter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.model.ModelFolder;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Notice;
import org.estafette.notice.Topic;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.section.LossSection;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.engine.MappedModel;
import org.estafette.training.feed.DataExtension;
import org.estafette.training.feed.DataUse;
import org.estafette.training.feed.Feed;
import org.estafette.training.model.ChatSettings;
import org.estafette.training.model.DataSettings;
import org.estafette.training.model.TrainedTemplate;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures a checkpoint's loss on validation data, and a classifier's accuracy. */
@Command(
    name = "evaluate",
    description =
        "Measures the loss of a checkpoint on its run's validation data, or of any model on other"
            + " data. With --score, judges the model's answers instead.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette evaluate runs/run-20261120-190000 --batches 200",
      "  estafette evaluate HuggingFaceTB/SmolLM2-135M --data book.txt",
      "  estafette evaluate Qwen/Qwen3-0.6B --data chats.jsonl --json",
      "  estafette evaluate runs/sql/best --data test.jsonl --score exact",
      "  estafette evaluate runs/a --diagnostic line-barrier --other runs/b",
    })
public final class EvaluateCommand implements Callable<Integer> {
  /** Batches that suffice for an estimate; a run's validation data may take hours. */
  private static final int SAMPLE = 100;

  @Parameters(
      paramLabel = "MODEL",
      description =
          "A checkpoint of a run, a run folder for its newest, a model's folder, or org/name.")
  Path location = Path.of("");

  @Mixin BaseOption base = new BaseOption();

  @Mixin InferenceOptions inference = new InferenceOptions();

  @Option(
      names = "--data",
      paramLabel = "PATH",
      description =
          "Data to use instead of the run's; a text or a file of chats is evaluated in full. May be"
              + " repeated. A run folder stands for what that run has held out.")
  @Nullable List<String> data;

  @Mixin ChatOptions chats = new ChatOptions();

  @Option(
      names = "--batches",
      paramLabel = "N",
      description =
          "Maximum number of batches. Default: all of --data, or "
              + SAMPLE
              + " of the run's validation data.")
  @Nullable Integer batches;

  @Option(
      names = "--set",
      paramLabel = "key=value",
      description = "Sets a configuration key; may be repeated.")
  List<String> set = List.of();

  @Option(
      names = "--gradients",
      description =
          "Also measure gradients, and say what they mean for batches, staleness and learning"
              + " rate.")
  boolean gradients;

  @Mixin
  ProvidedOptions<Evaluation.Provider> provided = new ProvidedOptions<>(Evaluation.Provider.class);

  @Mixin ScoreOptions score = new ScoreOptions();

  @Mixin DiagnosticOptions diagnostics = new DiagnosticOptions();

  @Option(names = "--json", description = "Print JSON.")
  boolean json;

  private static final String OTHER_DATA = "the run's value was meant for its own data";

  /** The settings of {@code --set}, without those that {@link #inference} stands for. */
  private Settings given = Settings.NONE;

  /** What {@code --data} names, if that is a run. */
  private @Nullable HeldOutData heldOut;

  @Override
  public Integer call() throws Exception {
    var pairs = TypedValues.parse(set);
    inference.takeFrom(pairs);
    given = ConfigReader.set(pairs);
    try (var _ = inference.begin()) {
      return evaluate();
    }
  }

  private int evaluate() throws Exception {
    TypedValues.atLeast(1, "--batches", limit(false));
    String ofLoss =
        gradients
            ? "--gradients"
            : diagnostics.choose() ? "--diagnostic" : batches != null ? "--batches" : "";
    if (ofLoss.isEmpty() && !score.isGiven() && hasRewards()) {
      score.byRewards();
    } else {
      score.validate(ofLoss);
    }
    new RecommendedModel(location).noteIfBest(EvaluateCommand::tell);
    heldOut = HeldOutData.of(data);
    if (heldOut != null) {
      if (!StoredModel.isExternal(location)
          && !Files.isSameFile(
              configOf(CheckpointLocator.open(location), "evaluate").getParent(),
              heldOut.folder())) {
        throw heldOut.refusal(location);
      }
      data = null;
    }
    if (diagnostics.choose()) {
      return diagnose();
    }
    if (StoredModel.isExternal(location)) {
      provided.all().forEach(provider -> provider.check(location, Optional.empty()));
      return evaluateFolder();
    }
    StoredCheckpoint checkpoint = CheckpointLocator.open(location);
    Path conf = configOf(checkpoint, "evaluate");
    RunConfig config = ConfigReader.recorded(conf, settingsOfRun(ConfigReader.recorded(conf)));
    for (Evaluation.Provider provider : provided.all()) {
      provider.check(location, Optional.of(config));
    }
    if (EngineKind.of(config) == EngineKind.SCRIPT) {
      return evaluateScriptsModel(checkpoint.folder());
    }
    List<String> trained = ConfigReader.recorded(conf).data().paths();
    boolean other = !config.data().paths().equals(trained);
    if (other && config.data().paths().stream().anyMatch(trained::contains)) {
      System.err.println(
          Notice.caution(
                  "the run has trained on some of this data, which is measured in full; leave"
                      + " out --data to measure only what the run held out")
              .indented());
    }
    // Any other model is measured on the validation or test files of a data set, too.
    other |= data != null && DataSettings.hasHeldOutFiles(config);
    if (data != null && !other) {
      System.err.println(
          String.join(" with ", data)
              + " is the run's own data: measuring only its validation part"
              + new HeldOutData(conf.resolveSibling(""), config).advice());
    }
    if (other) {
      config = forOtherData(config, checkpoint);
    } else {
      ChatSettings.checkFields(config, false);
    }
    try (RunParts parts = open(config, other)) {
      Evaluation evaluation = evaluation(parts, limit(other), checkpoint.folder());
      for (Evaluation.Provider provider : provided.all()) {
        if (provider.measure(checkpoint, evaluation)) {
          return ExitStatus.OK.code();
        }
      }
      checkpoint.requireOneModel();
      Float32Vector average = StateCheckpoints.average(checkpoint, parts.model()).orElse(null);
      if (config.model().lora().isEmpty()) {
        ModelFolder folder = average == null && !gradients ? folder(parts, checkpoint) : null;
        if (folder != null) {
          measureMapped(evaluation, folder);
          return ExitStatus.OK.code();
        }
        refuseFormat();
      }
      Float32Vector parameters = StateCheckpoints.parameters(checkpoint, parts.model());
      evaluation.measure(parts.engine()::newScorer, parameters, average);
      if (gradients) {
        GradientAdvice.print(json ? System.err : System.out, config, gradients(parts, parameters));
      }
    }
    return ExitStatus.OK.code();
  }

  /** Whether the model is of a run with rewards, about which the loss says little. */
  private boolean hasRewards() throws IOException {
    if (!Files.exists(location) || StoredModel.isExternal(location)) {
      return false;
    }
    List<String> scores =
        ConfigReader.recorded(configOf(CheckpointLocator.open(location), "evaluate"))
            .rewards()
            .scores();
    // The folder may be somebody else's, so only the command line can name code.
    List<String> functions = scores.stream().filter(EvaluationSection::isReward).toList();
    if (!functions.isEmpty()) {
      throw new ConfigException(
          "this run was rewarded by "
              + VisibleText.of(String.join(" and ", functions))
              + ", and evaluate runs only a function that you name (expected --score"
              + " FILE.py:FUNCTION)");
    }
    return !scores.isEmpty();
  }

  /** The configuration of a checkpoint's run, without which the command cannot work. */
  public static Path configOf(StoredCheckpoint checkpoint, String command) {
    Path conf = RunFolder.ofCheckpoint(checkpoint.folder()).config();
    if (!Files.isRegularFile(conf)) {
      throw ConfigException.formatted(
          "there is no %s: %s needs the run folder that the checkpoint belongs to", conf, command);
    }
    return conf;
  }

  private int diagnose() throws Exception {
    if (gradients) {
      throw new ConfigException("--diagnostic with --gradients (expected only one of the two)");
    }
    Solution other = null;
    if (diagnostics.other != null) {
      StoredCheckpoint checkpoint = ofOwnModel(diagnostics.other);
      try (RunParts parts = partsOf(checkpoint)) {
        other = Solution.of(checkpoint, parts);
      }
    }
    StoredCheckpoint checkpoint = ofOwnModel(location);
    try (RunParts parts = partsOf(checkpoint)) {
      if (parts.config().model().lora().isEmpty()) {
        refuseFormat();
      }
      Solution own = Solution.of(checkpoint, parts);
      List<Float32Vector> solutions = other == null ? List.of(own.parameters()) : own.and(other);
      try (DeviceValidator validator = parts.javaEngine().newScorer()) {
        var findings = diagnostics.measure(validator, solutions, limit(data != null));
        System.out.println(
            json
                ? DiagnosticOptions.json(findings, own.path(), other == null ? null : other.path())
                : DiagnosticOptions.text(findings));
      }
    }
    return ExitStatus.OK.code();
  }

  /** The checkpoint of a run whose model Estafette can compute. */
  private StoredCheckpoint ofOwnModel(Path run) throws IOException {
    StoredCheckpoint checkpoint = StoredModel.isExternal(run) ? null : CheckpointLocator.open(run);
    if (checkpoint == null
        || EngineKind.of(ConfigReader.recorded(configOf(checkpoint, "evaluate")))
            == EngineKind.SCRIPT) {
      throw new ConfigException(
          "--diagnostic with "
              + run
              + (checkpoint == null
                  ? ", which is not a run folder"
                  : ", which your own script has trained")
              + " (expected the folder or a checkpoint of a run that Estafette has trained"
              + " itself)");
    }
    provided.all().forEach(provider -> provider.checkDiagnostic(checkpoint));
    return checkpoint;
  }

  private RunParts partsOf(StoredCheckpoint checkpoint) throws IOException {
    Path conf = configOf(checkpoint, "evaluate");
    RunConfig trained = ConfigReader.recorded(conf);
    RunConfig config = ConfigReader.recorded(conf, settingsOfRun(trained));
    boolean other = !config.data().path().equals(trained.data().path());
    return open(other ? forOtherData(config, checkpoint) : config, other);
  }

  /** A checkpoint as a folder whose weights can be mapped; null if it is none. */
  private static @Nullable ModelFolder folder(RunParts parts, StoredCheckpoint checkpoint)
      throws IOException {
    if (!parts.engine().isMappable() || !ModelFolder.is(checkpoint.folder())) {
      return null;
    }
    ModelFolder folder = ModelFolder.open(checkpoint.folder());
    return canMap(parts, folder) ? folder : null;
  }

  private static boolean canMap(RunParts parts, ModelFolder folder) {
    return parts.engine().isMappable()
        && parts.model().spec().base().equals(folder.form().layout());
  }

  private void refuseFormat() {
    if (inference.given().isPresent()) {
      throw ConfigException.formatted(
          "--base-format %s for %s, which is measured in float32 (expected adapters, or a"
              + " built-in language model with cross-entropy, and neither --gradients nor an"
              + " average of parameters)",
          inference.format, location);
    }
  }

  private GradientReport gradients(RunParts parts, Float32Vector parameters) {
    Dataset dataset = parts.dataset();
    if (dataset instanceof CountedValidation c && c.validationSamples() == 0) {
      throw new ConfigException(
          "--gradients with a text shorter than model.context (expected a full sequence)");
    }
    int size = dataset.newBatch(parts.config().model().stepBatch()).size();
    long used = Math.min(limit(false), dataset.validationBatches(size));
    try {
      return parts.javaEngine().gradients(parameters, Math.max(2, used));
    } catch (IllegalArgumentException tooLittleData) {
      throw new ConfigException("--gradients: " + tooLittleData.getMessage(), tooLittleData);
    }
  }

  /** Evaluates what a user's script has trained like a model that comes from no run. */
  private int evaluateScriptsModel(Path checkpoint) throws Exception {
    boolean described = ModelFolder.is(checkpoint);
    if (data == null || !described) {
      throw new ConfigException(
          location
              + " was trained by your own script, and only that script has its "
              + (described
                  ? "validation data (expected --data with a text to evaluate on)"
                  : "model's code (expected a language model of transformers or PEFT); evaluate"
                      + " it in Python after estafette.load_into(model, \""
                      + checkpoint
                      + "\")"));
    }
    location = checkpoint;
    return evaluateFolder();
  }

  /** Evaluates a model that comes from no run, on all of the data or on what a run has held out. */
  private int evaluateFolder() throws Exception {
    if (data == null && heldOut == null) {
      throw new ConfigException(
          "evaluate "
              + location
              + (Files.exists(location)
                  ? ""
                  : ": there is no such folder, so it is taken for a name on the Hub")
              + " (expected --data with a text to evaluate on)");
    }
    if (gradients) {
      throw new ConfigException(
          "--gradients with "
              + location
              + " (expected a run, because gradients are compared with its settings)");
    }
    PretrainedModel model = PretrainedModel.open(Request.of(given), location, base.folder);
    Settings defaults =
        (heldOut == null ? Settings.NONE : heldOut.settings(model.folder()))
            .withDerived("inner.optimizer", "sgd", "evaluation needs no optimizer state")
            .withDerived(
                "model.recompute",
                true,
                "evaluation needs the activations of only one block at a time");
    RunConfig config = model.addTo(Request.of(settings(defaults))).resolve();
    model.checkTokenizer(config);
    boolean all = heldOut == null;
    try (RunParts parts = open(all ? forOtherData(config, null) : config, all)) {
      if (Feed.isPreferences(parts.dataset()) && !score.isGiven()) {
        throw new ConfigException(
            "evaluate "
                + location
                + " on preferences, whose loss compares a model with the one that its training"
                + " began with (expected a run's folder or one of its checkpoints, or other data)");
      }
      Evaluation evaluation = evaluation(parts, limit(all), location);
      boolean replaced = given.has("model.init") || given.has("model.adapter");
      if (!replaced && canMap(parts, model.folder())) {
        measureMapped(evaluation, model.folder());
      } else {
        refuseFormat();
        evaluation.measure(parts.engine()::newScorer, parts.model().initialParameters(), null);
      }
    }
    return ExitStatus.OK.code();
  }

  /**
   * With a context that holds the chats, unless the user has chosen one or the model was trained
   * from scratch with its own.
   */
  private RunConfig withChats(RunConfig config) throws IOException {
    Settings found = ChatSettings.of(config, true);
    if (given.has(ChatSettings.CONTEXT) || config.model().init().isEmpty()) {
      return config.with(found.without(ChatSettings.CONTEXT));
    }
    RunConfig read = config.with(found);
    return score.isGiven() ? read.with(ChatSettings.forLongest(read)) : read;
  }

  /** Reads data as for any other model: in the usual way, and without the limit of a run. */
  private RunConfig forOtherData(RunConfig config, @Nullable StoredCheckpoint trained)
      throws IOException {
    RunConfig whole =
        StreamSection.of(config).enabled() ? config.with(StreamSection.off(OTHER_DATA)) : config;
    Settings settings = DataSettings.forOtherData(whole, OTHER_DATA);
    if (!given.has("data.max-bytes") && !config.hasDefault("data.max-bytes")) {
      settings = settings.withDerived("data.max-bytes", "all", OTHER_DATA);
    }
    RunConfig read = whole.with(settings);
    if (score.isGiven()) {
      read = read.with(ChatSettings.forScore(read));
    }
    return withChats(
        read.with(
            trained == null
                ? TrainedTemplate.ofModel(read, true)
                : TrainedTemplate.forMeasuring(read, trained.folder())));
  }

  private long limit(boolean allByDefault) {
    return batches != null ? batches : allByDefault ? Long.MAX_VALUE : SAMPLE;
  }

  private Settings settingsOfRun(RunConfig run) throws IOException {
    Settings defaults =
        base.settings(run)
            .withDerived(
                "data.transform",
                "none",
                "validation needs neither a transform nor the files that it reads");
    if (run.model().lora().isPresent()) {
      defaults = defaults.withOption("--base-format", ModelSection.BASE.name(), inference.format);
    }
    String loss = run.loss().otherwise().name();
    if (data != null && (loss.equals(Dpo.NAME) || loss.equals(CrossEntropy.NAME))) {
      defaults = defaults.withDerived("loss.kind", LossSection.AUTO, OTHER_DATA);
    }
    data = data == null ? null : DataSettings.asBegun(run, data);
    Settings settings = settings(defaults);
    DataExtension own = DataExtension.of(run).orElse(null);
    boolean otherFile =
        settings.has("data.path")
            && !settings.get("data.path").value().equals(run.settings().get("data.path").value());
    return own != null && otherFile ? own.forOtherFile(settings) : settings;
  }

  private Settings settings(Settings defaults) throws IOException {
    Settings own =
        inference
            .settings()
            .over(defaults)
            .withDerived(
                "compute.precision",
                "float32",
                "a model's loss should not depend on the processor that measures it");
    if (inference.engine.equals("auto") && (gradients || diagnostics.choose())) {
      own = own.withDerived("engine", "java", "only the built-in engine can measure this");
    }
    return given
        .over(score.settings())
        .over(chats.settings())
        .over(own)
        .withOption(
            "--data",
            "data.path",
            data == null
                ? null
                : TypedValues.dataSetting(DataSettings.pinned(data, SplitUse.MEASURING)));
  }

  private static RunParts open(RunConfig config, boolean validationOnly)
      throws UnreadableDataException {
    return RunBuilder.open(
        config,
        new DataUse.Measured(validationOnly),
        new ReadProgressPrinter(System.err, false),
        EvaluateCommand::tell);
  }

  /** The options of the run's transform have no effect only because this command leaves it out. */
  private static void tell(Notice notice) {
    if (notice.topic() != Topic.UNUSED_TRANSFORM) {
      System.err.println(notice.line());
    }
  }

  private Evaluation evaluation(RunParts parts, long limit, Path of) {
    Optional<String> format = inference.given().map(_ -> inference.format);
    return new Evaluation(
        parts, limit, of, new Evaluation.Asked(score.isGiven(), gradients, format), score, json);
  }

  private void measureMapped(Evaluation evaluation, ModelFolder folder) throws IOException {
    try (MappedModel weights = inference.map(folder)) {
      evaluation.measure(
          () -> evaluation.parts().engine().newScorer(weights), weights.parameters(), null);
    }
  }
}
