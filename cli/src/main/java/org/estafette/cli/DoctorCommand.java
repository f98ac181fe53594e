package org.estafette.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.estafette.actor.cluster.RouteRequest;
import org.estafette.channel.ReceiveWindow;
import org.estafette.channel.ShmCheck;
import org.estafette.channel.StaleDirectories;
import org.estafette.cli.node.JoinTarget;
import org.estafette.cli.node.WorkerOptions;
import org.estafette.cli.options.RouteOption;
import org.estafette.cli.options.TypedOptions;
import org.estafette.cli.options.TypedValues;
import org.estafette.cli.process.ChildJvm;
import org.estafette.cli.process.ExitStatus;
import org.estafette.device.DeviceProvider;
import org.estafette.device.Devices;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.file.Phrases;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.hub.HubName;
import org.estafette.format.hub.Snapshot;
import org.estafette.format.model.HubModel;
import org.estafette.format.tokenizer.HubTokenizer;
import org.estafette.kernel.GemmBfloat16;
import org.estafette.kernel.GemmProvider;
import org.estafette.kernel.GemmProviders;
import org.estafette.kernel.VectorModule;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Secrets;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.invitation.GivenInvitation;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.python.EnginePython;
import org.estafette.training.python.Gpus;
import org.estafette.training.python.Interpreter;
import org.estafette.training.security.KeyFolder;
import org.estafette.training.security.KeyInspection;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Checks whether this machine can run Estafette, and says what to do if it cannot. */
@Command(
    name = "doctor",
    description = "Checks whether this machine can run Estafette, and says what to do if not.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette doctor",
      "  estafette doctor --self-test                   for a report on a new machine",
      "  estafette doctor --self-test --model Qwen/Qwen3-0.6B",
      "  estafette doctor conf/shakespeare.conf --port 25520",
      "  estafette doctor --keys keys",
      "  estafette doctor --join 192.168.1.10:25520     why a node cannot join"
    })
final class DoctorCommand implements Callable<Integer> {
  @Parameters(arity = "0..1", paramLabel = "CONF", description = "Configuration to check.")
  @Nullable Path conf;

  @Option(
      names = "--self-test",
      description =
          "Instead, prove this machine: check the kernels against scalar code, compare and time"
              + " each device, write and read a checkpoint, and train with two processes. Takes"
              + " about a minute.")
  boolean selfTest;

  @Option(
      names = "--model",
      paramLabel = "MODEL",
      description =
          "With --self-test: also take some steps of `train --lora` with this model, and report"
              + " memory, precision and speed. --engine, --device, --threads, --memory and --set"
              + " apply to these steps.")
  @Nullable Path model;

  @Spec @Nullable CommandSpec spec;

  @Option(
      names = "--port",
      paramLabel = "N",
      description =
          "A port to check as well; may be repeated. With --join, a single one is the node's.")
  List<Integer> ports = new ArrayList<>();

  @Option(names = "--keys", paramLabel = "DIR", description = "A key folder to check.")
  @Nullable Path keys;

  @Option(names = "--open", description = "With --join, as for `node --open`.")
  boolean open;

  @Option(
      names = "--join",
      paramLabel = "WHERE",
      description =
          "A run to check from here, in the format of `node --join`: takes all steps of a join but"
              + " starts no worker. Files that this machine lacks are fetched into its cache.")
  @Nullable String join;

  @Mixin RouteOption route = new RouteOption();

  @Mixin WorkerOptions machine = new WorkerOptions();

  @Option(
      names = "--host",
      paramLabel = "H",
      description =
          "Address at which other nodes reach this machine. Default: the local address of the route"
              + " to the cluster.")
  String host = "auto";

  @Option(
      names = "--set",
      paramLabel = "key=value",
      description = "Sets a configuration key; may be repeated.")
  List<String> set = new ArrayList<>();

  // Enough for the sockets, log buffers and checkpoints of a node with a few dozen peers.
  private static final long MIN_OPEN_FILES = 1024;

  private int problems;

  @Override
  public Integer call() throws IOException {
    if (selfTest) {
      return selfTest();
    }
    if (model != null) {
      throw new ConfigException(
          "--model names what the self-test trains (expected --self-test too)");
    }
    Settings settings =
        typed()
            .withOption("--open", "security.open", open ? true : null)
            .withOption(
                "--keys", "security.keys", keys == null ? null : TypedValues.absolute(keys));
    ports.forEach(TypedValues::checkPort);
    boolean joins =
        join != null || !System.getenv().getOrDefault(GivenInvitation.VARIABLE, "").isBlank();
    if (!joins && (machine.workers != null || route.mode != RouteRequest.Mode.AUTO)) {
      throw new ConfigException("--workers and --route describe a join (expected --join too)");
    }
    JoinTarget target = joins ? JoinTarget.of(join, settings, System.getenv()) : null;
    Request request =
        Request.of(conf, target == null ? settings : target.withoutInvitation(settings));
    RunConfig config = request.resolve();
    jdk();
    flags();
    processors();
    sharedMemory(config);
    socketBuffer();
    ports(config);
    if (target == null || !config.network().security().keys().isEmpty()) {
      keys(config);
    }
    gemmProviders();
    gpu(config);
    engine();
    data();
    hub("model", config.model().init(), HubModel::inspect);
    hub("adapter", config.model().adapter(), HubModel::inspect);
    hub("tokenizer", BaseSettings.tokenizer(config), HubTokenizer::fetch);
    files();
    if (target == null) {
      try {
        ReachDiagnostics.ofMachine();
      } catch (IOException | ConfigException e) {
        report(false, "pairing", String.valueOf(e.getMessage()));
      }
    } else {
      Optional.ofNullable(target.invitation()).ifPresent(ReachDiagnostics::towards);
      int port = ports.size() == 1 ? ports.getFirst() : 0;
      int workers = Objects.requireNonNullElse(machine.workers, 0);
      new JoinDiagnostics(host, port, workers, route.mode, this::report).diagnose(target, request);
    }
    System.out.println(problems == 0 ? "all well" : Phrases.count(problems, "problem"));
    return problems == 0 ? ExitStatus.OK.code() : ExitStatus.UNEXPECTED.code();
  }

  private Settings typed() throws IOException {
    return machine.settings().over(ConfigReader.set(TypedValues.parse(set)));
  }

  private int selfTest() throws IOException {
    Set<String> allowed =
        model == null
            ? Set.of("--self-test")
            : Set.of(
                "--self-test", "--model", "--engine", "--device", "--threads", "--memory", "--set");
    if (conf != null || !TypedOptions.except(allowed, spec).isEmpty()) {
      throw new ConfigException(
          "--self-test has its own configuration (expected no other argument, or --model with any"
              + " of --engine, --device, --threads, --memory and --set)");
    }
    if (model == null) {
      return SelfTest.run(null);
    }
    // A mistyped option should not take minutes to show.
    var _ = typed();
    List<String> options = TypedOptions.except(Set.of("--self-test", "--model", "--memory"), spec);
    if (machine.memory != null) {
      options.add("--set=compute.memory=" + machine.memory);
    }
    return SelfTest.run(new ModelProcess(model, options));
  }

  private void report(boolean ok, String what, String found) {
    print(ok ? "ok" : "BAD", what, found);
    problems += ok ? 0 : 1;
  }

  static void print(String verdict, String what, @Nullable String found) {
    System.out.printf(
        Locale.ROOT, "  %-4s %-14s %s%n", verdict, what, Secrets.hidden(String.valueOf(found)));
  }

  private void jdk() {
    boolean later = Runtime.version().feature() > ChildJvm.TESTED_JDK;
    Optional<String> refusal = later ? LaterJdk.current().refusal() : Optional.empty();
    String found = Runtime.version() + " at " + System.getProperty("java.home");
    report(
        refusal.isEmpty(),
        "JDK",
        refusal.orElse(later ? found + ", on which the kernels have passed" : found));
  }

  private void flags() {
    flag(
        "vector flag",
        VectorModule.load(),
        "jdk.incubator.vector is loaded",
        "--add-modules=jdk.incubator.vector");
    flag(
        "Agrona's flag",
        Object.class.getModule().isExported("jdk.internal.misc", getClass().getModule()),
        "jdk.internal.misc is exported",
        "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED");
  }

  private void flag(String what, boolean given, String effect, String flag) {
    report(given, what, given ? effect : "missing: add " + flag + ", or start with ./estafette");
  }

  private void processors() {
    report(
        true,
        "processors",
        Texts.format(
            "%s, which the workers share; heap at most %s MiB",
            Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory() >> 20));
  }

  private void sharedMemory(RunConfig config) {
    var channel = config.network().channel();
    long needed = ShmCheck.needed(config.workers().count() + 1, channel.term());
    ShmCheck check = ShmCheck.of(ShmCheck.sharedMemory(), Math.max(channel.shm(), needed));
    report(
        check.enough(),
        Platform.current().sharedMemory().name(),
        check.enough()
            ? Texts.format(
                "%,d MiB free, %,d needed", check.freeBytes() >> 20, check.neededBytes() >> 20)
            : check.message());
    List<Path> stale = StaleDirectories.find(ShmCheck.sharedMemory());
    if (!stale.isEmpty()) {
      long bytes = stale.stream().mapToLong(StaleDirectories::bytes).sum();
      report(
          true,
          "left over",
          Texts.format(
              "%d folders of killed nodes in %s, %,d MiB; the next node that starts here removes"
                  + " them",
              stale.size(), ShmCheck.sharedMemory(), bytes >> 20));
    }
  }

  private void socketBuffer() {
    int window = ReceiveWindow.limited();
    if (window > 0) {
      report(
          true,
          "socket buffer",
          Texts.format(
              "%d KiB, so a member 50 ms away can send at most %.0f Mbit/s; %s lifts that limit",
              window >> 10, window * Byte.SIZE / 0.05 / 1e6, ReceiveWindow.REMEDY));
    }
  }

  private void ports(RunConfig config) {
    List<Integer> all = new ArrayList<>(ports);
    if (config.network().cluster().port() > 0) {
      all.add(config.network().cluster().port());
    }
    String address = config.network().cluster().host();
    for (int port : all) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.bind(new InetSocketAddress(InetAddress.getByName(address), port));
        report(true, "port " + port, "free on " + address);
      } catch (IOException e) {
        String remedy = "; choose another: --port N, or 0 for any";
        report(false, "port " + port, e.getMessage() + " on " + address + remedy);
      }
    }
    if (all.isEmpty()) {
      report(true, "ports", "any free port will be used (estafette.cluster.port = 0)");
    }
  }

  private void keys(RunConfig config) {
    if (config.network().security().keys().isEmpty()) {
      report(
          true,
          "keys",
          config.network().security().open()
              ? "none (--open): anyone who reaches a run can join it"
              : "each run makes its own");
      return;
    }
    KeyInspection found = KeyFolder.inspect(Path.of(config.network().security().keys()));
    found.problems().forEach(problem -> report(false, "keys", problem));
    found.warnings().forEach(warning -> print("note", "keys", warning));
    if (found.problems().isEmpty()) {
      for (var c : found.certificates()) {
        Path file = found.folder().resolve(c.file());
        report(true, "keys", file + ": " + c.subject() + ", valid until " + c.until());
      }
    }
  }

  private void gemmProviders() {
    boolean found = false;
    for (GemmProvider p : GemmProviders.all()) {
      if (p.available() || p.name().equals("java")) {
        report(p.available(), p.name(), p.reason());
      } else {
        print("note", p.name(), found ? "not available, and not needed here." : p.reason());
      }
      found |= p.available();
      Optional.ofNullable(p.gemm())
          .flatMap(GemmBfloat16::of)
          .ifPresent(mixed -> report(true, "bfloat16", mixed.description() + "."));
    }
  }

  /** A missing GPU is not a problem: training then runs on the CPU. */
  private void gpu(RunConfig config) {
    for (DeviceProvider provider : Devices.providers()) {
      for (DeviceProvider.Finding f : provider.findings()) {
        print(f.there() ? "ok" : "note", f.what(), f.found());
      }
    }
    Gpus.forTraining().forEach(gpu -> print("ok", "GPU", gpu.describe()));
    Gpus.cautions().forEach(caution -> print("note", "GPU", caution));
    if (Devices.gpus().isEmpty()) {
      report(true, "device", Devices.autoReason());
      return;
    }
    try (WorkerDevices devices =
        WorkerDevices.open(
            new Processors("auto", config.device().precision()),
            notice -> print("note", "device", notice.text()))) {
      report(true, "device", "auto selects " + devices.describe());
    }
  }

  /** Imports nothing, which would take seconds. */
  private void engine() {
    List<Interpreter> pythons;
    try {
      pythons = EnginePython.find().ranked();
    } catch (ConfigException e) {
      report(false, "engine", String.valueOf(e.getMessage()));
      return;
    }
    boolean gpu = !Gpus.forTraining().isEmpty();
    if (pythons.isEmpty()) {
      print(
          gpu ? "note" : "ok",
          "engine",
          "--engine auto uses the built-in engine; `estafette engine install` gets"
              + " PyTorch, for "
              + (gpu ? "the GPU and " : "")
              + "further families of models");
      return;
    }
    report(
        true,
        "engine",
        pythons.getFirst().describe()
            + (gpu
                ? "; --engine auto uses PyTorch for a pretrained model, if it passes an"
                    + " accuracy check on the GPU"
                : "; without a GPU, --engine auto uses PyTorch only for model families that"
                    + " the built-in engine lacks"));
  }

  private void data() {
    try {
      report(true, "JDK sources", DataPaths.jdkSources().toString());
    } catch (UnreadableDataException e) {
      print("note", "JDK sources", e.getMessage());
    }
  }

  private interface HubLookup {
    Snapshot find(HubName name) throws IOException;
  }

  private void hub(String what, String location, HubLookup lookup) {
    HubName name = HubName.of(Path.of(location));
    try {
      if (name != null) {
        report(true, what, lookup.find(name).name().toString());
      }
    } catch (IOException e) {
      report(false, what, String.valueOf(e.getMessage()));
    }
  }

  private void files() {
    long limit = Platform.current().machine().openFiles();
    if (limit >= 0) {
      report(
          limit >= MIN_OPEN_FILES,
          "open files",
          limit >= MIN_OPEN_FILES
              ? "at most " + limit
              : Texts.format(
                  "at most %s (expected >= %s): ulimit -n 4096, or LimitNOFILE= in the service's"
                      + " unit",
                  limit, MIN_OPEN_FILES));
    }
  }
}
