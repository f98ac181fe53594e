package org.estafette.cli.train;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.estafette.actor.cluster.Coordinator;
import org.estafette.actor.cluster.RouteRequest;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.session.GatewayPlan;
import org.estafette.actor.session.InvitedRun;
import org.estafette.actor.session.MachineSetup;
import org.estafette.actor.session.OpenedRun;
import org.estafette.actor.session.PairedRun;
import org.estafette.actor.session.RecordedRun;
import org.estafette.actor.session.Resumption;
import org.estafette.actor.session.RunSecrets;
import org.estafette.actor.session.RunStart;
import org.estafette.cache.UserCache;
import org.estafette.cli.node.Launch;
import org.estafette.cli.node.ServerOutput;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.ProvidedOptions;
import org.estafette.cli.options.RouteOption;
import org.estafette.cli.options.TrainingProgram;
import org.estafette.cli.options.TypedValues;
import org.estafette.cli.print.FineTunePrinter;
import org.estafette.cli.print.JoinLines;
import org.estafette.cli.print.ProgressPrinter;
import org.estafette.cli.print.ReadProgressPrinter;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.InterruptHandler;
import org.estafette.cli.progress.Detail;
import org.estafette.cli.progress.ProgressDisplay;
import org.estafette.cli.setup.EngineOffer;
import org.estafette.kernel.KernelWarmUp;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.notice.Topic;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Explanation;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.rule.Preset;
import org.estafette.training.config.section.GatewaySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Secrets;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.DataUse;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.MachineAddresses;
import org.estafette.training.monitor.WorkerStatus;
import org.estafette.training.plan.Circumstance;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.Facts;
import org.estafette.training.process.ProcessShare;
import org.estafette.training.process.Processes;
import org.estafette.training.record.LongWait;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunInputs;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code estafette train}: trains a model on a cluster. */
@Command(
    name = "train",
    description = {
      "Fine-tunes a model or trains a new one, on this machine and on those that join.",
      "After --: your own training program, started once per worker."
    },
    preprocessor = TrainingProgram.AfterDashes.class,
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette train --model Qwen/Qwen3-0.6B --data chats.jsonl --lora",
      "  estafette train --model my/base --data chats.jsonl --rank 8 --lr 2e-4",
      "  estafette train                             a GPT on the JDK's own sources",
      "  estafette train --data book.txt --workers 4 --tokens 6000000",
      "  estafette train --data patients.csv --label outcome",
      "  estafette train conf/shakespeare.conf --set outer.rate=0.5",
      "  estafette train --processes --workers 4     one JVM per worker",
      "  estafette train --invite                    other machines can join",
      "  estafette train --machines                  the paired machines join",
      "  srun estafette train --out runs/mine --job  all tasks train one model",
      "  estafette train --resume                    continue the newest run",
      "  estafette train --resume runs/mine          continue that run",
      "  estafette train --workers 2 -- python3 train.py    PyTorch",
    })
public final class TrainCommand implements Callable<Integer>, TrainingProgram.Owner {
  /** Each start chooses these keys anew while they have their defaults, unless they are typed. */
  private static final List<String> PINNED_BY_TYPING = List.of("cluster.host", "channel.mtu");

  @Mixin TrainingOptions options = new TrainingOptions();
  private final TrainingProgram program = new TrainingProgram();
  private Tenure tenure = new Tenure(options);

  @Option(names = "--processes", description = "One JVM per worker.")
  boolean processes;

  @Option(
      names = "--nodes-only",
      description =
          "No local workers: all `workers.count` workers join with `estafette node`. A resumed run"
              + " keeps this, unless you give --nodes-only=false.")
  @Nullable Boolean askedNodesOnly;

  /** Also true if this machine turns out to be unable to compute the model. */
  private boolean nodesOnly;

  @Option(
      names = "--invite",
      description = "Print an invitation, which is all that another machine needs to join.")
  boolean invite;

  @Option(
      names = "--members",
      description =
          "The invitation makes members, and not guests. They exchange directly, and can do all"
              + " that this machine can, so it is for your own machines.")
  boolean members;

  @Option(
      names = "--machines",
      description = "Let the machines join that `estafette machines invite` has paired.")
  boolean machines;

  @Option(
      names = "--job",
      description =
          "Take part in the run of --out: begin, join or resume it. For Slurm, give all tasks the"
              + " same line.")
  boolean job;

  @Option(
      names = "--route",
      paramLabel = "R",
      converter = RouteOption.Names.class,
      description =
          "With --job, as for `node --route`: tls makes this task a guest, which costs the"
              + " coordinator more.")
  RouteRequest.Mode route = RouteRequest.Mode.AUTO;

  @Option(
      names = "--port",
      paramLabel = "N",
      description =
          "Port at which other nodes join. Default: a free one; with --invite, "
              + GatewaySection.DEFAULT_PORT
              + ".")
  @Nullable Integer port;

  @Option(
      names = "--keys",
      paramLabel = "DIR",
      description = "Keys made by `estafette keys`; the same as security.keys.")
  @Nullable Path keys;

  @Option(
      names = "--open",
      description =
          "No keys: anyone who reaches the cluster's ports can join, read the data and end the run,"
              + " and nothing is encrypted.")
  boolean open;

  @Option(
      names = "--host",
      paramLabel = "H",
      description =
          "Address at which other nodes reach this machine, or an interface such as ib0. Default:"
              + " 127.0.0.1. With --invite, also HOST:PORT of a router or the https:// URL of a"
              + " proxy; default: this machine's own.")
  @Nullable String host;

  @Option(
      names = "--join",
      paramLabel = "WHERE",
      description =
          "Where to look for an existing cluster, as for `node --join`; one that already has a run"
              + " is left alone.")
  @Nullable String join;

  @Option(
      names = "--init",
      paramLabel = "FILE",
      description = "Initial parameters, in the format of a checkpoint's model.safetensors.")
  @Nullable Path init;

  @Mixin
  ProvidedOptions<OptionProvider.OfTrain> provided =
      new ProvidedOptions<>(OptionProvider.OfTrain.class);

  @Option(
      names = "--standby",
      arity = "0..1",
      fallbackValue = "1",
      paramLabel = "N",
      description =
          "With --processes: the parameter server has a process of its own, and N more stand by"
              + " (default 1) to resume from the newest checkpoint if it dies; with 0 it is only"
              + " restarted.")
  @Nullable Integer standby;

  @Option(
      names = "--dry-run",
      description =
          "Print what the run would choose, and the time and memory it needs; do not train.")
  boolean dryRun;

  @Option(
      names = "--explain",
      paramLabel = "KEY",
      description =
          "Print the value that a key would get, where it comes from and why; do not train. May be"
              + " a section, and may be repeated.")
  List<String> explained = List.of();

  @Option(
      names = "--verbose",
      description =
          "Also print the methods, all that was chosen, and the pushes, staleness and bytes of the"
              + " updates.")
  boolean verbose;

  private final RunLock lock = new RunLock();

  @Override
  public TrainingProgram program() {
    return program;
  }

  /** Opens the run with the settings that the options stand for. */
  MachineSetup setUp(Consumer<Notice> screen) throws IOException {
    if ((dryRun || !explained.isEmpty())
        && options.resume
        && options.conf != null
        && RunBranch.isCheckpoint(options.conf)) {
      throw new ConfigException(
          (dryRun ? "--dry-run" : "--explain")
              + " with --resume and a checkpoint, which copies the run (expected the run's folder"
              + " in its place)");
    }
    FolderChoice.takeNamedRun(options);
    RunStart start = tenure.start(request());
    if (start.resumed() != null && !dryRun && explained.isEmpty()) {
      lock.hold(start.resumed());
    }
    recallLaunch(start.resumed(), screen);
    start =
        new RunStart(withAddress(start.request()), start.out(), start.resumed(), start.occasion());

    Facts facts =
        Facts.of(Circumstance.OPEN_LENGTH)
            .with(Circumstance.PROGRAM, program.given())
            .with(Circumstance.STANDBY, standby != null);
    return new MachineSetup(start, !nodesOnly, processes, standby == null ? 0 : standby + 1, facts);
  }

  Request request() {
    Request request = options.request();
    request = request.withGiven(settings().over(request.given()));
    if (!options.resume && !request.ofUser().has("workers.count")) {
      request = request.withGiven(request.given().over(program.defaults()));
    }
    return program.given() ? request.with(Preset.SCRIPT) : request;
  }

  private Settings settings() {
    return provided
        .settings()
        .withOption("--invite", "gateway.enabled", invite ? true : null)
        .withOption("--members", "gateway.members", members ? true : null)
        .withOption("--open", "security.open", open ? true : null)
        .withOption("--machines", "gateway.machines", machines ? true : null)
        .withOption("--join", "cluster.join", join)
        .withOption("--keys", "security.keys", keys == null ? null : TypedValues.absolute(keys))
        .withOption("--init", "model.init", init == null ? null : TypedValues.nameOrLocation(init));
  }

  /** The address is the gateway's if that is enabled, be it by the run's folder or a file. */
  Request withAddress(Request request) {
    if (host == null && port == null) {
      return request;
    }
    String section = request.resolve().network().gateway().enabled() ? "gateway" : "cluster";
    return request.withGiven(
        request
            .given()
            .withOption(
                "--host",
                section + ".host",
                host == null ? null : MachineAddresses.ofHostOrInterface(host))
            .withOption("--port", section + ".port", port));
  }

  @Override
  public Integer call() throws Exception {
    try (lock;
        var _ = options.model == null ? null : KernelWarmUp.ofTraining()) {
      return start();
    }
  }

  private int start() throws Exception {
    if (program.given()) {
      if (options.model != null) {
        throw new ConfigException(
            "--model with a program of your own (expected the program to load its model itself)");
      }
      options.provided.all().forEach(OptionProvider.OfRun::checkWithProgram);
      Collection<String> own = options.hyperparameters.given().values();
      if (!own.isEmpty()) {
        throw new ConfigException(
            String.join(" ", own)
                + " with a program of your own (expected the program to set this itself)");
      }
    }
    if (machines && !invite && (host != null || port != null)) {
      throw new ConfigException(
          (host != null ? "--host" : "--port")
              + " with --machines (expected it after `estafette machines invite`, because"
              + " paired machines connect to the address in their invitation); the"
              + " cluster's own are --set cluster.host=H and --set cluster.port=N");
    }
    if (!job && route != RouteRequest.Mode.AUTO) {
      throw new ConfigException(
          "--route without --job (expected --route at each `estafette node`); --set"
              + " gateway.direct=never has all invited nodes take TLS");
    }
    if (job && (dryRun || !explained.isEmpty())) {
      throw new ConfigException(
          "--job with "
              + (dryRun ? "--dry-run" : "--explain")
              + " (expected only one of them); --invite in place of --job and --out plans the first"
              + " task");
    }
    if (!explained.isEmpty()) {
      return explainKeys();
    }
    if (!dryRun) {
      EngineOffer.enable(screen(), options.plain, true);
    }
    return job ? new JobLoop(this, screen()).run() : coordinate(tenure);
  }

  private PrintStream screen() {
    return options.json ? System.err : System.out;
  }

  /** Begins or resumes the run in this process, and returns the exit status. */
  int coordinate(Tenure held) throws Exception {
    tenure = held;
    PrintStream out = screen();
    MachineSetup setup = setUp(Notices.printer(out));
    if (!program.given()) {
      setup.use(ProgramModel.withoutProgram(setup.run(), nodesOnly));
    }
    OpenedRun run = setup.run();
    RunConfig config = run.config();

    if (config.workers().count() > 1024) {
      throw new ConfigException(
          "estafette.workers.count = "
              + config.workers().count()
              + "; expected 1 … 1024 for a cluster (simulate allows more)");
    }
    if (Invitation.looksLike(config.network().cluster().join())) {
      throw new ConfigException(
          "`train --join` with an invitation (expected `estafette node --join`, which adds this"
              + " machine to that run)");
    }
    Optional<GatewayPlan> gateway = tenure.plan(run, dryRun);
    PairedRun.check(config)
        .ifPresent(who -> out.println(Notice.of(Label.MACHINES, who).indented()));
    if (config.network().gateway().machines() && gateway.isEmpty()) {
      JoinLines.terms(config).forEach(out::println);
    }
    SettingNotes.of(options, config).forEach(Notices.printer(out));
    if (dryRun) {
      return describe(setup, gateway.map(JoinLines::of).orElse(List.of()), out);
    }
    if (program.given() && standby == null) {
      return trainInProcesses(run, out);
    }
    if (standby != null) {
      OpenedRun known = program.given() ? probeModel(run, out) : settled(setup, out);
      return new LauncherProcess(this, setup.hosts(), nodesOnly, repeated(config), out)
          .start(known);
    }
    try (RunParts parts =
        setup.openParts(new ReadProgressPrinter(out, options.plain), Notices.printer(out))) {
      nodesOnly = !setup.local();
      Optional<Notice> time = expectedTime(parts);
      parts.engine().prepare();
      RunFolder folder = tenure.begin(setup.run());
      lock.hold(folder);
      try {
        return train(folder, parts, time, out);
      } catch (Exception e) {
        lock.close(); // Windows could not delete the folder otherwise.
        tenure.rollBack(setup.run(), folder);
        throw e;
      }
    }
  }

  /** Keeps what decides who trains. The other options of a launch do not change the result. */
  private void recallLaunch(@Nullable RunFolder resumed, Consumer<Notice> screen)
      throws IOException {
    if (resumed != null && !job) {
      Launch earlier = Launch.of(resumed);
      if (askedNodesOnly == null && earlier.nodesOnly()) {
        askedNodesOnly = true;
        screen.accept(
            Notice.note(
                "the run keeps --nodes-only; with --nodes-only=false, this machine trains"
                    + " too"));
      }
      List<String> omitted = launch().omitted(earlier);
      if (!omitted.isEmpty()) {
        screen.accept(
            Notice.note(
                "the run goes on without "
                    + String.join(" ", omitted)
                    + ", which it had before; add that to --resume to keep it"));
      }
    }
    nodesOnly = launch().nodesOnly();
  }

  Launch launch() {
    return new Launch(Boolean.TRUE.equals(askedNodesOnly), processes, standby);
  }

  /** The options that say how the run prints, as they are typed. */
  List<String> outputOptions() {
    List<String> words = new ArrayList<>();
    if (options.plain) {
      words.add("--plain");
    }
    if (options.json) {
      words.add("--json");
    }
    if (verbose) {
      words.add("--verbose");
    }
    return words;
  }

  /** What the command that resumes this run must repeat, because the configuration lacks it. */
  List<String> repeated(RunConfig run) {
    List<String> words = new ArrayList<>(launch().options());
    words.addAll(outputOptions());
    for (String key : PINNED_BY_TYPING) {
      String usual = ConfigReader.reference().getString("estafette." + key);
      if (run.isSet(key) && run.source().getString("estafette." + key).equals(usual)) {
        words.add("--set=" + key + "=" + usual);
      }
    }
    if (program.given()) {
      words.add("--");
      program.command.forEach(word -> words.add(Secrets.areIn(word) ? Secrets.hidden(word) : word));
    }
    return words;
  }

  /** A resumed run has less to do than a trial would say, and a job has more machines. */
  private Optional<Notice> expectedTime(RunParts parts) {
    return options.resume || job ? Optional.empty() : ExpectedTime.ofRun(parts);
  }

  /** Plans the run as {@code --dry-run} does, and prints only the keys that were asked for. */
  private int explainKeys() throws IOException {
    if (options.json) {
      throw new ConfigException(
          "--explain with --json (expected only one of them: there is no summary)");
    }
    explained.forEach(name -> Explanation.check("--explain", name));
    MachineSetup setup = setUp(_ -> {});
    RunConfig config = setup.run().config();
    if (EngineKind.of(config) != EngineKind.SCRIPT) {
      Runnable endDryRun = UserCache.beginDryRun();
      try (RunParts parts =
          setup.fit(new ReadProgressPrinter(System.err, options.plain), _ -> {})) {
        config = parts.config().with(parts.machine().orElseThrow().savings(parts.config()));
      } finally {
        endDryRun.run();
      }
    }
    System.out.println(SettingNotes.explain(config, explained));
    return ExitStatus.OK.code();
  }

  /** Prints the first lines of the run, and what its memory is for. */
  private int describe(MachineSetup setup, List<String> gateway, PrintStream out)
      throws IOException {
    if (program.given() || options.json) {
      throw new ConfigException(
          program.given()
              ? "--dry-run with a program of your own (expected none: only the program"
                  + " knows its model)"
              : "--dry-run with --json (expected only one of them: there is no summary)");
    }
    Runnable endDryRun = UserCache.beginDryRun();
    try (RunParts parts =
            setup.fit(new ReadProgressPrinter(out, options.plain), Notices.printer(out));
        ProgressDisplay display =
            ProgressDisplay.of(out, true, Detail.VERBOSE, parts.config().tokens())) {
      ProgressPrinter.header(display, parts.overview(), Detail.VERBOSE);
      display.show(ExpectedTime.ofDryRun(parts));
      parts.memory().orElseThrow().lines().forEach(line -> display.message("  " + line));
      gateway.forEach(display::message);
    } finally {
      endDryRun.run();
    }
    return ExitStatus.OK.code();
  }

  /**
   * For a server in another process, which gets the settings that follow from the data. It prints
   * the notices itself, but cannot know what a resume has changed, or how the run fits here.
   */
  private OpenedRun settled(MachineSetup setup, PrintStream out) throws IOException {
    Consumer<Notice> notices =
        notice -> {
          if (notice.topic() == Topic.RESUMED_EPOCHS
              || notice.label() == Label.MEMORY
              || notice.label() == Label.CHECKING) {
            out.println(notice.indented());
          }
        };
    try (RunParts parts = setup.openParts(new ReadProgressPrinter(out, options.plain), notices)) {
      nodesOnly = !setup.local();
      out.println(Notice.of(Label.COMPUTE, parts.threads().describe()).indented());
      out.println(Notice.of(Label.MEMORY, parts.memory().orElseThrow().describe()).indented());
      expectedTime(parts).ifPresent(Notices.printer(out));
      return setup.run();
    }
  }

  /** The folder comes first, because the processes need a place for their output. */
  private int trainInProcesses(OpenedRun run, PrintStream out) throws Exception {
    boolean here = !processes && !nodesOnly;
    OpenedRun known = here ? run : probeModel(run, out);
    RunFolder folder = tenure.begin(known);
    int workers = run.config().workers().count();
    try (Processes trainers =
        program.processes(folder.logs(), "", ProcessShare.of(known.config().device(), workers))) {
      RunConfig config = known.config();
      trainers.seed(config.seed());
      if (here) {
        config = model(trainers, config, folder, out);
      }
      try (RunInputs inputs =
              RunInputs.open(
                  config,
                  DataUse.of(config),
                  new ReadProgressPrinter(out, options.plain),
                  Notices.printer(out),
                  here ? trainers : null);
          RunParts parts = RunBuilder.build(inputs)) {
        parts.threads().divide(nodesOnly ? 0 : workers);
        return train(folder, parts, Optional.empty(), out);
      }
    } catch (Exception e) {
      tenure.rollBack(run, folder);
      throw e;
    }
  }

  /** For a run without workers in this JVM: starts one process only to obtain the model. */
  private OpenedRun probeModel(OpenedRun run, PrintStream out) throws Exception {
    RunFolder folder = tenure.begin(run);
    try (Processes one =
        program.processes(folder.logs(), "first-", ProcessShare.of(run.config().device(), 1))) {
      one.seed(run.config().seed());
      return run.with(model(one, run.config(), folder, out), folder);
    } catch (Exception e) {
      tenure.rollBack(run, folder);
      throw e;
    }
  }

  private RunConfig model(Processes trainers, RunConfig config, RunFolder folder, PrintStream out)
      throws IOException {
    if (!ProgramModel.needsModel(config)) {
      return config;
    }
    InterruptHandler.onFirst(trainers::stopLaunching);
    out.println(
        Notice.of(Label.WAITING, "until " + trainers + " joins; its output is in " + folder.logs())
            .indented());
    return ProgramModel.fetchModel(trainers, config, folder, tenure);
  }

  private int train(RunFolder folder, RunParts built, Optional<Notice> time, PrintStream out)
      throws Exception {
    Optional<InvitedRun> invited = tenure.invite(built.config(), folder);
    RunParts parts =
        built.listeningAs(
            RunSecrets.prepare(invited.map(InvitedRun::config).orElse(built.config()), folder));
    RunConfig config = parts.config();
    StateCheckpoints checkpoints = RecordedRun.checkpoints(folder, parts);
    Resumption resumed = tenure.resume(folder, checkpoints, parts.budget(), Notices.printer(out));
    if (resumed != null) {
      out.println(
          "  resumed from " + resumed.from().folder() + ", version " + resumed.from().version());
    }
    tenure.started(launch(), folder);

    boolean elsewhere = processes || nodesOnly;
    int workers = config.workers().count();
    Detail detail = Detail.of(verbose);
    try (ProgressDisplay display = ProgressDisplay.of(out, options.plain, detail, config.tokens());
        RecordedRun run =
            RecordedRun.open(
                folder,
                parts,
                checkpoints,
                resumed,
                metric -> ProgressPrinter.show(display, metric),
                display::show)) {
      // Before the start, which takes seconds.
      ProgressPrinter.header(display, folder, parts.overview(), detail);
      time.ifPresent(display::show);
      Coordinator.Plan plan = run.plan(elsewhere ? 0 : workers, elsewhere ? workers : 0);
      RunResult ended;
      String resumeWith = tenure.resumeArguments(folder, repeated(config));
      String repeated = SummaryPrinter.forShell(repeated(config));
      run.onDivergence(back -> SummaryPrinter.rollback(back, repeated).forEach(display::message));
      ServerOutput output = new ServerOutput(folder, config, repeated, out, detail, options.json);
      try (Coordinator coordinator = Coordinator.start(plan);
          WorkerChildren children =
              new WorkerChildren(
                  coordinator.address(),
                  config,
                  folder.logs(),
                  program.command,
                  display::show,
                  coordinator::died)) {
        coordinator.processes(children::kill);
        InterruptHandler.onFirstOrNow(() -> {
          children.stopRestarting(); // Ctrl+C in a terminal reaches the child processes, too.
          parts.engine().stopLaunching();
          tenure.interrupt(coordinator);
        });
        String seeds = config.network().cluster().join();
        try (var _ =
            LongWait.during(
                seeds.isEmpty()
                    ? "the run's cluster to start"
                    : "a cluster to answer at " + seeds + " (--join)",
                display::show)) {
          CompletableFuture.anyOf(coordinator.begun(), coordinator.result()).get();
        }
        output.publish(coordinator.management(), coordinator.view());
        ProgressPrinter.addresses(
            display,
            invited
                .map(i -> tenure.joinLines(coordinator.address(), i, folder))
                .orElseGet(() -> JoinLines.of(coordinator.address(), config)),
            coordinator.management(),
            config);
        children.onLastFinished(() -> coordinator.stop(RunEnd.FINISHED));
        children.onNoneAble(() -> {
          if (coordinator.view().workers().stream().noneMatch(WorkerStatus::live)) {
            coordinator.stop(
                new RunEnd.Other("no worker's process can start, for the reason above"));
          }
        });
        if (processes && !nodesOnly) {
          children.start(parts.localHosts().orElse(null));
        }
        ended =
            ProgressPrinter.await(coordinator.result(), display, run.monitor(), coordinator.view());
        try (var _ = LongWait.during("Prometheus to see the run's end", display::show)) {
          coordinator.awaitLastScrapes();
        }
      } catch (ExecutionException e) {
        // A run that could not even start would fail again.
        if (run.monitor().now().version() > (resumed == null ? 0 : resumed.from().version())) {
          display.close();
          FineTunePrinter.warnings(out, run.failed(e.getCause()));
          output.failed(checkpoints, resumeWith);
        }
        throw e;
      } finally {
        output.withdraw();
      }
      display.close();
      Summary summary = tenure.finish(run, ended);
      return output.end(ended, summary, resumeWith, run.rollback());
    }
  }
}
