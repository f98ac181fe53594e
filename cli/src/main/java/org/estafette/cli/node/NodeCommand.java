package org.estafette.cli.node;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.estafette.actor.cluster.LocalFacts;
import org.estafette.actor.cluster.RejoinLoop;
import org.estafette.actor.cluster.RouteRequest;
import org.estafette.actor.cluster.RunLocator;
import org.estafette.actor.cluster.Shortage;
import org.estafette.actor.cluster.WorkerRole;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.worker.WorkerListener;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.OptionProvider.OfNode.Duty;
import org.estafette.cli.options.ProvidedOptions;
import org.estafette.cli.options.RouteOption;
import org.estafette.cli.options.TrainingProgram;
import org.estafette.cli.options.TypedOptions;
import org.estafette.cli.options.TypedValues;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.InterruptHandler;
import org.estafette.cli.progress.Detail;
import org.estafette.cli.progress.NodeDisplay;
import org.estafette.cli.setup.EngineOffer;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.notice.Texts;
import org.estafette.platform.OwnerOnly;
import org.estafette.platform.Platform;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Secrets;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.Pairing;
import org.estafette.training.process.ProcessShare;
import org.estafette.training.process.Processes;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code estafette node}: joins a cluster with workers on this machine. */
@Command(
    name = "node",
    description = {
      "Joins a running cluster with workers on this machine. The run's configuration comes from the"
          + " cluster.",
      "Without --join, a paired machine waits for the runs of its coordinator.",
      "After --: your own training program, started once per worker."
    },
    preprocessor = TrainingProgram.AfterDashes.class,
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette node --join file:invitation.txt",
      "  estafette node --join est1... --stay --threads 4 --memory 6GB",
      "  estafette node --service",
      "  estafette node --join 127.0.0.1:25520",
      "  estafette node --join est1... --workers 2 --data /data/book.txt",
      "  estafette node --join 192.168.1.10:25520 --keys keys-b",
      "  estafette node --join file:/etc/estafette/seeds --keys keys-b --stay",
      "  estafette node --join dns:coordinator.example.org --keys keys-b --stay",
      "  estafette node --join 192.168.1.10:25520 --standby /shared/runs/run-1",
      "  estafette node --join est1... -- python3 train.py",
    })
public final class NodeCommand implements Callable<Integer>, TrainingProgram.Owner {
  public static final String LEAVING =
      "interrupted: leaving after the current round, or after cluster.leave-within";

  private static final String CONSONANTS = "bcdfghjklmnpqrstvwxz";

  private final TrainingProgram program = new TrainingProgram();

  @Option(
      names = "--join",
      paramLabel = "WHERE",
      description =
          "The run: an invitation or HOST:PORT[,HOST:PORT...] as `estafette train` prints them,"
              + " file:PATH with either, dns:NAME[:PORT] or kubernetes:LABEL-SELECTOR. Default:"
              + " cluster.join, or the invitation in ESTAFETTE_INVITATION.")
  @Nullable String join;

  @Mixin RouteOption route = new RouteOption();

  @Option(
      names = "--stay",
      description =
          "When a run is over, wait and join the next one; also wait indefinitely for the first"
              + " one, and for one that is lost. With an invitation from `machines invite`, this"
              + " pairs the machine.")
  boolean stay;

  @Option(
      names = "--service",
      arity = "0..1",
      fallbackValue = "auto",
      paramLabel = "KIND",
      description =
          "Only print a unit that keeps this paired machine waiting: for systemd or launchd."
              + " Default: for this system.")
  ServiceUnit.@Nullable Manager service;

  @Option(
      names = "--host",
      paramLabel = "H",
      description =
          "Address at which other nodes reach this machine. Default: the local address of the route"
              + " to the cluster.")
  String host = "auto";

  @Option(
      names = "--port",
      paramLabel = "N",
      description = "Port of this node; 0 for a free one. Default: ${DEFAULT-VALUE}.")
  int port;

  @Mixin WorkerOptions machine = new WorkerOptions();

  @Option(
      names = "--key",
      paramLabel = "NAME",
      description =
          "Name of this node; a later node with the same name takes over its workers' slots.")
  @Nullable String key;

  @Option(
      names = "--keys",
      paramLabel = "DIR",
      description = "This node's keys, made by `estafette keys`; the same as security.keys.")
  @Nullable Path keys;

  @Option(
      names = "--open",
      description = "Join a cluster without keys, which was started with --open.")
  boolean open;

  @Option(
      names = "--standby",
      paramLabel = "RUN",
      description =
          "Run no workers; take over the server if its node dies. RUN is the run's folder, shared"
              + " with the coordinator's machine.")
  @Nullable Path standby;

  @Mixin
  ProvidedOptions<OptionProvider.OfNode> provided =
      new ProvidedOptions<>(OptionProvider.OfNode.class);

  @Option(names = "--plain", description = "Plain lines instead of a progress line.")
  boolean plain;

  @Option(
      names = "--verbose",
      description = "Also print the methods, and the pushes and staleness of this node's updates.")
  boolean verbose;

  @Option(names = "--index", hidden = true)
  int index;

  @Option(names = "--parent", hidden = true)
  @Nullable Long parent;

  /** The {@link WaitingNode} that has started this node for one run. */
  @Option(names = "--waiting-parent", hidden = true)
  @Nullable Long waitingParent;

  @Spec @Nullable CommandSpec spec;

  @Option(
      names = "--set",
      paramLabel = "key=value",
      description = "Sets a configuration key for this node; may be repeated.")
  List<String> set = List.of();

  @Override
  public TrainingProgram program() {
    return program;
  }

  @Override
  public Integer call() throws Exception {
    if (parent != null) {
      exitWithParent(parent);
    } else {
      EngineOffer.enable(System.out, plain, false);
    }

    if (waitingParent != null) {
      exitWithParent(waitingParent);
      WaitingNode.forgetNamesSoon();
    }
    Optional<Duty> duty = duty();
    if (duty.isPresent()) {
      refuseOptionsOfWorkers(duty.get());
    }
    if (duty.isPresent() || standby != null) {
      String option = duty.map(Duty::option).orElse("--standby");
      provided.all().forEach(options -> options.checkWithoutWorkers(option));
    }
    TypedValues.checkPort(port);
    Settings given = settings();
    if (standby == null) {
      // A paired machine would otherwise learn of a wrong setting only at its next run.
      Processors device = Request.of(given).resolve().device();
      if (program.given()) {
        var _ = ProcessShare.of(device, workers());
      }
    }
    if (!JoinTarget.isGiven(join, given, System.getenv()) && Files.exists(Pairing.file())) {
      return asPaired(null);
    }
    JoinTarget target = awaitTarget(given);
    Invitation invitation = target.invitation();
    if (invitation != null
        && invitation.isPairing()
        && (stay || service != null || standby != null)) {
      return asPaired(invitation);
    }
    if (service != null) {
      throw new ConfigException(
          "--service for a node that is not paired (expected --join with an invitation from"
              + " `estafette machines invite`, or no --join on a paired machine)");
    }
    if (open && invitation != null) {
      throw new ConfigException(
          "--open with an invitation (expected HOST:PORT: a run that invites has keys)");
    }
    String where = target.where();
    String name = key != null ? key : defaultName();
    Settings own = target.withoutInvitation(given);
    if (standby != null) {
      if (route.mode == RouteRequest.Mode.TLS) {
        throw new ConfigException(
            "--standby with --route tls (expected the direct route: a standby is a member of the"
                + " cluster)");
      }
      return StandbyLoop.run(standby, name, invitation == null ? where : null, host, port, own);
    }
    Settings overrides =
        own.over(
            parent != null ? Settings.NONE : provided.settings(OptionProvider.OfNode::whenForeign));
    Path log = logTo(name);
    try (Preloader _ = new Preloader(duty.isEmpty() && !program.given());
        NodeDisplay display = NodeDisplay.start(plain, Detail.of(verbose))) {
      // A launcher shows its children's progress itself, and quotes their last lines if they fail.
      WorkerListener listener = parent == null ? display : WorkerListener.NONE;
      WorkerRole.Plan plan =
          new WorkerRole.Plan(where, host, port, name, workers(), index, overrides, display::show)
              .training(
                  program.given() ? run -> processes(name, log, run, overrides) : run -> null,
                  listener);
      boolean paired = waitingParent != null || (invitation != null && invitation.isPairing());
      Optional<JoinFile> file = JoinTarget.file(join, given, System.getenv());
      plan =
          plan.routed(
              new RouteRequest(
                  route.mode, invitation, invitation == null, paired, file.map(JoinFile::keys)));
      plan = duty.isPresent() ? plan.forDuty(duty.get().option()) : plan;
      System.out.println("  joining   " + Secrets.hidden(where) + " as " + name);
      if (log != null) {
        System.out.println("  log       " + log);
      }
      return takePart(
          plan,
          invitation == null || invitation.isPairing()
              ? Optional.empty()
              : file.map(named -> named.locator(invitation)));
    }
  }

  private JoinTarget awaitTarget(Settings given) throws InterruptedException {
    JoinFile file = JoinTarget.file(join, given, System.getenv()).orElse(null);
    if (file == null || service != null || file.lack().isEmpty()) {
      return JoinTarget.of(join, given, System.getenv());
    }
    var network = Request.of(given).resolve().network();
    if (!host.equals("auto") && !network.management().host().equals("127.0.0.1")) {
      // Only a running node answers the probes of Kubernetes, and it waits for addresses itself.
      return JoinTarget.of(join, given, System.getenv());
    }
    InterruptHandler.onFirst(() -> System.exit(ExitStatus.INTERRUPTED.code()));
    Duration patience = network.cluster().timeout();
    Optional<String> lack = file.await(stay ? null : patience, Notices.printer(System.out));
    JoinTarget target = JoinTarget.of(join, given, System.getenv());
    if (lack.isPresent() && target.where().startsWith("file:")) {
      throw JoinException.temporary(
          Texts.format(
              "no run to join after %s s: %s; check the path, or wait longer with --set"
                  + " cluster.timeout=10m",
              patience.toSeconds(), lack.get()));
    }
    return target;
  }

  /** {@code line} is the pairing invitation; null if the machine is paired already. */
  private int asPaired(@Nullable Invitation line) throws IOException, InterruptedException {
    Optional<String> unsuitable =
        standby != null ? Optional.of("--standby") : first(OptionProvider.OfNode::notWhenPaired);
    if (unsuitable.isPresent()) {
      throw new ConfigException(
          unsuitable.get()
              + " on a paired machine (expected none: it only lends its workers to a run); join"
              + " with the run's address or its own invitation");
    }
    List<String> typed = TypedOptions.except(Set.of("--join", "--stay", "--service"), spec);
    typed.removeIf(option -> option.matches("--set=(estafette\\.)?cluster\\.join=.*"));
    PairedNode paired = new PairedNode(line, typed, program.command, duty().isEmpty());
    if (service != null) {
      ServiceUnit unit = paired.service();
      System.out.print(unit.text(service, Platform.current()));
      unit.cautions(service, Platform.current()).forEach(Notices.printer(System.err));
      return ExitStatus.OK.code();
    }
    String name = key != null ? key : defaultName();
    Path log = logTo(name);
    if (log != null) {
      System.out.println("  log       " + log);
    }
    WaitingNode.forgetNamesSoon();
    String nowhere = String.valueOf(ProcessBuilder.Redirect.DISCARD.file());
    return paired.await(
        key == null ? name : null, Path.of(System.getProperty("estafette.log", nowhere)));
  }

  /**
   * Containers may share their host name and process ID, so the name ends with random letters. They
   * are consonants, which spell no words and do not look like the number of a worker.
   */
  public static String defaultName() {
    StringBuilder name = new StringBuilder(LocalFacts.hostName().replaceAll("[^A-Za-z0-9]", "-"));
    name.append('-').append(ProcessHandle.current().pid()).append('-');
    new SecureRandom()
        .ints(7, 0, CONSONANTS.length())
        .forEach(i -> name.append(CONSONANTS.charAt(i)));
    return name.toString();
  }

  private Optional<Duty> duty() {
    return first(OptionProvider.OfNode::duty);
  }

  private <T> Optional<T> first(Function<OptionProvider.OfNode, Optional<T>> question) {
    return provided.all().stream().map(question).flatMap(Optional::stream).findFirst();
  }

  private void refuseOptionsOfWorkers(Duty duty) throws IOException {
    Settings settings = machine.settings();
    if (!settings.isEmpty() || machine.workers != null || standby != null || program.given()) {
      String other =
          standby != null ? "--standby" : program.given() ? "a program" : "options for workers";
      throw ConfigException.formatted(
          "%s with %s (expected none: %s; start another node for the rest)",
          duty.option(), other, duty.limit());
    }
  }

  /** 0 if the run is to decide, which knows nothing about the needs of a program. */
  private int workers() {
    return machine.workers != null ? machine.workers : program.given() ? 1 : 0;
  }

  private Settings settings() throws IOException {
    Settings defaults = Settings.NONE;
    if (waitingParent != null) {
      String why =
          "a paired node holds its model through a short break, and then waits for the next run";
      defaults =
          defaults
              .withDerived("cluster.rejoin-within", "30s", why)
              .withDerived("cluster.timeout", "5s", why);
    }
    if (program.given()) {
      defaults = provided.settings(OptionProvider.OfNode::withProgram).over(defaults);
    }
    Settings all =
        machine
            .settings()
            .over(provided.settings())
            .over(ConfigReader.set(TypedValues.parse(set)))
            .over(defaults)
            .withOption("--open", "security.open", open ? true : null)
            .withOption(
                "--keys", "security.keys", keys == null ? null : TypedValues.absolute(keys));
    return parent == null
        ? all
        : all.withDerived("cluster.rejoin-within", "0s", "its launcher replaces this process");
  }

  /** The training processes, whose output goes next to this node's log. */
  private Processes processes(String name, @Nullable Path log, long run, Settings overrides) {
    String own = System.getProperty("estafette.log");
    Path logFile = log != null ? log : Path.of(own != null ? own : "estafette.log");
    Path folder = logFile.toAbsolutePath().resolveSibling("");
    // Under a launcher the folder is the run's; otherwise later runs may share it.
    String prefix =
        own != null && log == null ? name : "node-" + name + "-" + Long.toHexString(run);
    Processors machine = Request.of(overrides).resolve().device();
    return program.processes(folder, prefix + "-", ProcessShare.of(machine, workers()));
  }

  private int takePart(WorkerRole.Plan plan, Optional<RunLocator> locator)
      throws InterruptedException {
    try (RejoinLoop node =
        stay
            ? new RejoinLoop(plan)
            : waitingParent != null ? RejoinLoop.once(plan) : RejoinLoop.forOneRun(plan)) {
      locator.ifPresent(node::follow);
      Runnable leave =
          () -> {
            plan.notices().accept(Notice.plain(duty().map(Duty::leaving).orElse(LEAVING)));
            node.leave();
          };
      // After Ctrl+C, the last checkpoint needs a node with a duty. A waiting node passes it on.
      if ((duty().isPresent() && parent != null) || waitingParent != null) {
        InterruptHandler.onTermination(leave);
      } else {
        InterruptHandler.onFirst(leave);
      }
      node.run();
      plan.notices().accept(Notice.plain(node.left() ? "left the run" : "the run is over"));
      // A service manager would restart a node with another status, and a launcher takes 0 for
      // the end of the data.
      boolean done = !node.left() || (node.dismissed() && parent == null);
      return (done ? ExitStatus.OK : ExitStatus.INTERRUPTED).code();
    } catch (JoinException e) {
      if (waitingParent == null || e.isPermanent()) {
        throw e;
      }
      plan.notices().accept(Notice.of(Label.LOST, String.valueOf(e.getMessage())));
      return NextAttempt.LOST.code();
    } catch (RuntimeException e) {
      if (waitingParent == null || Shortage.behind(e).isEmpty()) {
        throw e;
      }
      plan.notices().accept(Notice.of(Label.NO_ROOM, String.valueOf(e.getMessage())));
      return NextAttempt.NO_ROOM.code();
    }
  }

  /**
   * Directs the log to a file below the current folder, unless {@code -Destafette.log} is set. Call
   * this before the first logger is created. If the folder is not writable, the node runs without a
   * log.
   */
  private static @Nullable Path logTo(String name) {
    if (System.getProperty("estafette.log") != null) {
      return null;
    }
    Path log = Path.of("logs", "node-" + name.replaceAll("[^A-Za-z0-9._-]", "-") + ".log");
    try {
      OwnerOnly ownerOnly = Platform.current().ownerOnly();
      // The folder may be the user's own, so only the logs of nodes are closed in one that exists.
      try (DirectoryStream<Path> earlier =
          Files.newDirectoryStream(ownerOnly.createFolders(log.resolveSibling("")), "node-*")) {
        earlier.forEach(ownerOnly::close);
      }
      try (FileChannel tried =
          FileChannel.open(ownerOnly.ensureFile(log), StandardOpenOption.APPEND)) {
        System.setProperty("estafette.log", log.toString());
      }
      return log;
    } catch (IOException e) {
      System.err.println(
          Texts.format(
              "  no log    %s cannot be written (%s); choose another file with"
                  + " ESTAFETTE_OPTS=-Destafette.log=FILE",
              log, e));
      return null;
    }
  }

  /** Ends this process when the one that started it ends. */
  static void exitWithParent(long parent) {
    ProcessHandle.of(parent)
        .ifPresentOrElse(
            p -> p.onExit().thenRun(() -> Runtime.getRuntime().halt(ExitStatus.RUN.code())),
            () -> Runtime.getRuntime().halt(ExitStatus.RUN.code()));
  }
}
