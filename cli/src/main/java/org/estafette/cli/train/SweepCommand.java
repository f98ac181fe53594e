package org.estafette.cli.train;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.estafette.actor.session.OpenedRun;
import org.estafette.actor.session.PairedRun;
import org.estafette.actor.session.RunStart;
import org.estafette.cli.options.TrainingProgram;
import org.estafette.cli.options.TypedOptions;
import org.estafette.cli.print.ReadProgressPrinter;
import org.estafette.notice.Notice;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.method.ConfiguredFaults;
import org.estafette.training.method.ConfiguredMailbox;
import org.estafette.training.migration.EarlierTrials;
import org.estafette.training.plan.Measure;
import org.estafette.training.plan.Objective;
import org.estafette.training.plan.ProtectionKind;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunInputs;
import org.estafette.training.run.RunParts;
import org.estafette.training.sweep.Budget;
import org.estafette.training.sweep.ExperimentDesign;
import org.estafette.training.sweep.ExperimentFile;
import org.estafette.training.sweep.KeyRange;
import org.estafette.training.sweep.SearchSpace;
import org.estafette.training.sweep.SweepFolder;
import org.estafette.training.sweep.SweepPlan;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code estafette sweep}: an experiment, or a random search over the keys of a run. */
@Command(
    name = "sweep",
    description =
        "Compares the variants of an experiment over several seeds, or tries random values for some"
            + " keys. Writes a table, curves and charts.",
    preprocessor = TrainingProgram.AfterDashes.class,
    resourceBundle = "org.estafette.cli.sweep",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette sweep conf/experiments/async-local-sgd.conf",
      "  estafette sweep --data book.txt --range inner.rate=log:1e-4..0.1",
      "  estafette sweep my.conf --range local-steps.count=2..32 --time 1h",
      "  estafette sweep --range inner.optimizer=adamw,muon --real --trials 6",
      "  estafette sweep --resume --trials 50        continue the newest sweep",
    })
public final class SweepCommand implements Callable<Integer>, TrainingProgram.Owner {
  /** The options that concern the sweep as a whole. Each trial gets all others. */
  private static final Set<String> OWN =
      Set.of(
          "--range",
          "--trials",
          "--time",
          "--real",
          "--metric",
          "--out",
          "--resume",
          "--plain",
          "--json");

  @Mixin TrainingOptions options = new TrainingOptions();
  @Spec @Nullable CommandSpec spec;
  private final TrainingProgram program = new TrainingProgram();

  @Option(
      names = "--range",
      paramLabel = "key=VALUES",
      description =
          "Values to try: low..high, log:low..high or a,b,c. The ends may be durations or sizes."
              + " May be repeated.")
  List<String> ranges = List.of();

  @Option(
      names = "--trials",
      paramLabel = "N",
      description =
          "Number of trials, with those before --resume. Default: 20, unless --time is given.")
  @Nullable Integer trials;

  @Option(
      names = "--time",
      paramLabel = "T",
      description = "Begin no further trial once the sweep has run this long, such as 30m or 2h.")
  @Nullable String time;

  @Option(names = "--real", description = "Run the trials with `train`, not with `simulate`.")
  boolean real;

  @Option(names = "--processes", description = "With --real: one JVM per worker.")
  boolean processes;

  @Option(names = "--machines", description = "With --real: the paired machines join each trial.")
  boolean machines;

  @Option(
      names = "--metric",
      paramLabel = "M",
      description =
          "Rank the trials by their validation loss, accuracy or score. Default: score with"
              + " --reward, else loss.")
  @Nullable Measure metric;

  @Override
  public TrainingProgram program() {
    return program;
  }

  @Override
  public Integer call() throws Exception {
    if (program.given()) {
      throw new ConfigException(
          "a sweep with a program of your own (expected none: its model, optimizer and validation"
              + " are the program's, and not keys of the configuration)");
    }
    PrintStream out = options.json ? System.err : System.out;
    Budget budget = Budget.of(trials, time);
    if (options.conf != null && Files.exists(options.conf) && !Files.isRegularFile(options.conf)) {
      throw new ConfigException(options.conf + " (expected a configuration in a regular file)");
    }
    Request request = options.request(ConfigReader::shared);
    ExperimentFile file =
        options.conf == null ? null : ExperimentFile.of(options.conf).orElse(null);
    Path begun = options.resume ? begun(request, file != null) : null;
    try (SweepFolder folder =
        begun == null ? create(request, file, budget, out) : SweepFolder.open(begun)) {
      SweepPlan plan = folder.plan();
      if (begun != null) {
        ExperimentDesign design = file == null ? null : file.design(plan.seed());
        checkUnchanged(request, design, folder, plan);
        if (plan.experiment() == null) {
          plan = withMethodsOfItsTrials(budget == null ? plan : plan.with(budget), folder);
        } else {
          checkNoSearch(budget);
          plan = design == null ? plan : plan.with(design);
        }
        folder.write(plan);
      }
      return new SweepLoop(folder, plan, out).run(options.json);
    }
  }

  /** Trials can be ranked only against trials of the same methods. */
  private static SweepPlan withMethodsOfItsTrials(SweepPlan plan, SweepFolder folder)
      throws IOException {
    return plan.withArguments(
        EarlierTrials.options(
            folder.trials().stream().map(trial -> folder.run(trial.number()).config()).toList(),
            plan.space().ranges().stream().map(KeyRange::key).toList()));
  }

  /** The sweep to resume; null if the command describes one that died before it had a folder. */
  private @Nullable Path begun(Request request, boolean experiment) throws IOException {
    if (options.out == null) {
      // What the variants of an experiment share may be no valid run by itself.
      Settings where = request.ofUser().filter(setting -> setting.key().equals("run.folder"));
      Path runs = Path.of(Request.of(where).resolve().output().runFolder());
      return SweepFolder.newestIn(runs)
          .orElseThrow(() ->
              new ConfigException("--resume: no sweep in " + runs + "; select one with --out DIR"));
    }
    if (!SweepFolder.exists(options.out) && ranges.isEmpty() && !experiment) {
      throw new ConfigException(
          "--resume: no sweep has begun in "
              + options.out
              + " (expected sweep.json there); to begin one, give its whole command");
    }
    return SweepFolder.exists(options.out) ? options.out : null;
  }

  private SweepFolder create(
      Request asked, @Nullable ExperimentFile file, @Nullable Budget budget, PrintStream out)
      throws IOException {
    if (file != null) {
      checkNoSearch(budget);
    } else if (ranges.isEmpty()) {
      throw new ConfigException(
          "a sweep without --range (expected at least one, such as --range"
              + " inner.rate=log:1e-4..0.1, or a file with a block `experiment`)");
    }
    if ((processes || machines) && !real) {
      throw new ConfigException(
          (processes ? "--processes" : "--machines")
              + " in virtual time (expected --real as well)");
    }
    boolean withModel = file == null && options.model != null;
    Request request = withModel ? options.openModel(asked).addTo(asked) : asked;
    RunConfig config = file == null ? request.resolve() : check(request, file.design(0), out);
    options.hyperparameters.checkRate(config);
    if (machines) {
      PairedRun.check(config.with(Settings.NONE.withOption("--machines", "gateway.machines", true)))
          .ifPresent(who -> out.println("  machines  " + who));
    }
    SweepPlan plan =
        new SweepPlan(
            Path.of("").toAbsolutePath().toString(),
            arguments(request),
            ranges,
            config.seed(),
            real,
            metric == null ? Objective.measure(config) : metric,
            budget == null ? Budget.DEFAULT : budget,
            null);
    check(request, plan.space());
    plan = file == null ? plan : plan.with(file.design(config.seed()));
    ProtectionKind.budget(config)
        .map(name -> Notice.caution("each trial spends " + name + " anew; the sweep has no bound"))
        .ifPresent(caution -> out.println(caution.indented()));
    Path path =
        options.out != null
            ? options.out
            : SweepFolder.below(
                Path.of(config.output().runFolder()), LocalDateTime.now(ZoneId.systemDefault()));
    return SweepFolder.create(path, plan, base(request.file()));
  }

  private void checkNoSearch(@Nullable Budget budget) {
    if (budget != null || !ranges.isEmpty()) {
      throw new ConfigException(
          "--range, --trials or --time for an experiment (expected none of them: its file has the"
              + " grid and the seeds)");
    }
  }

  /** Builds the run of each cell, as its trials will, and returns the first one's settings. */
  private RunConfig check(Request request, ExperimentDesign design, PrintStream out)
      throws IOException {
    List<RunConfig> configs = new ArrayList<>();
    for (int trial = 1; trial <= design.cells().size(); trial++) {
      try {
        Settings own = ConfigReader.set(design.settings(trial)).without("seed");
        for (String key : own.all().map(Setting::key).toList()) {
          if (request.given().isSet(key)) {
            throw new ConfigException(
                key + " is given, and the variant sets it too (expected only one of the two)");
          }
        }
        Request all = options.withModel(request.withGiven(own.over(request.given())));
        OpenedRun run = new RunStart(all, null, null).open();
        configs.add(run.config());
        try (RunInputs inputs = run.openInputs(new ReadProgressPrinter(out, true), _ -> {});
            RunParts parts = RunBuilder.build(inputs)) {
          ConfiguredMailbox.check(parts.config());
          ConfiguredFaults.plan(parts.config());
        }
      } catch (ConfigException e) {
        String why =
            String.valueOf(e.getMessage()).replaceAll(" \\((--set \\S+|atPath\\S+)\\)", "");
        throw new ConfigException("variant " + design.cell(trial).name() + ": " + why, e);
      }
    }
    return configs.getFirst();
  }

  private void check(Request request, SearchSpace space) {
    for (KeyRange range : space.ranges()) {
      // With a range of seeds, --seed is only that of the search.
      if (request.given().isSet(range.key()) && !range.key().equals("seed")) {
        throw new ConfigException(
            "--range "
                + range.key()
                + ": another option sets this key, too (expected either a range or a value)");
      }
    }
    space.check(
        values -> request.withGiven(ConfigReader.set(values).over(request.given())).resolve());
  }

  /** A copy of the file, so that editing it does not change the trials that are still to come. */
  private static @Nullable String base(@Nullable Settings file) {
    return file == null ? null : ConfigWriter.standalone(file);
  }

  /** The options for the trials, as they were typed. */
  private List<String> arguments(Request request) {
    List<String> arguments = TypedOptions.except(OWN, spec);
    if (machines && !request.ofUser().has("gateway.await-machines")) {
      // Or a short trial would be over before they have come, and trials would not compare.
      arguments.add("--set=gateway.await-machines=10m");
    }
    return arguments;
  }

  /** The first command may be repeated with {@code --resume}, but only its size may differ. */
  private void checkUnchanged(
      Request request, @Nullable ExperimentDesign design, SweepFolder folder, SweepPlan plan)
      throws IOException {
    List<String> changed = new ArrayList<>(arguments(request));
    changed.removeAll(plan.arguments());
    List<KeyRange> recorded = plan.space().ranges();
    ranges.stream()
        .filter(range -> !recorded.contains(KeyRange.parse(range)))
        .forEach(range -> changed.add("--range " + range));
    if (real && !plan.real()) {
      changed.add("--real");
    }
    if (metric != null && metric != plan.metric()) {
      changed.add("--metric " + metric);
    }
    Optional<Path> base = folder.base();
    ExperimentDesign begun = plan.experiment();
    boolean extended =
        design == null || begun == null
            ? design == null && begun == null
            : design.cells().equals(begun.cells()) && design.seeds() >= begun.seeds();
    if (options.conf != null
        && (!extended || base.isEmpty() || !ConfigReader.file(base.get()).equals(request.file()))) {
      changed.add(options.conf.toString());
    }
    if (!changed.isEmpty()) {
      throw ConfigException.formatted(
          "--resume with %s: the sweep in %s began otherwise (expected only %s to change; for"
              + " other settings, begin a new sweep)",
          String.join(", ", changed),
          folder.path(),
          begun == null ? "--trials and --time" : "more seeds or `against`");
    }
    if (!Files.isDirectory(Path.of(plan.directory()))) {
      throw new ConfigException(
          "--resume: the sweep began in "
              + plan.directory()
              + ", which is gone (expected it to exist, or another \"directory\" in sweep.json)");
    }
  }
}
