package org.estafette.training.python;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.estafette.cache.Cache;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.CacheLock;
import org.estafette.cache.Sizes;
import org.estafette.cache.UserCache;
import org.estafette.format.hub.PackageIndex;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.ProgressPrinter;
import org.estafette.notice.Texts;
import org.estafette.platform.Flock;
import org.estafette.platform.Gpu;
import org.estafette.platform.Platform;
import org.estafette.platform.PlatformFiles;
import org.estafette.platform.Tools;
import org.jspecify.annotations.Nullable;

/**
 * Installs the PyTorch engine's libraries into the cache. An environment cannot be renamed, so it
 * is made in its place and marked complete last. An attempt keeps what earlier ones have fetched.
 *
 * <p>uv is checked against a known SHA-256, unless a suitable one is on the PATH. Python 3.14 comes
 * from GitHub, or else the system's 3.11 to 3.14 is used. All packages but AMD's {@code rocm} are
 * wheels. Later releases use an environment while they support its versions.
 */
public final class EngineInstall {
  /** Names a mirror of the index that has the build of PyTorch. */
  static final String TORCH_INDEX = "ESTAFETTE_TORCH_INDEX";

  private static final String IMPORT =
      "import torch, peft; from transformers import AutoModelForCausalLM;"
          + " torch.ones(2, requires_grad=True).square().sum().backward()";

  private final BuildChoice choice;
  private final List<Gpu> gpus;
  private final Map<String, String> variables;
  private final Tools tools;
  private final Cache cache;
  private final Cache.Disk disk;
  private final PackageIndex.Wheel uvWheel;
  private final EngineFolder folder;

  EngineInstall(
      BuildChoice choice,
      List<Gpu> gpus,
      Map<String, String> variables,
      Cache cache,
      Cache.Disk disk,
      PackageIndex.Wheel uvWheel) {
    this.choice = choice;
    this.gpus = gpus;
    this.variables = variables;
    this.tools = Platform.current().tools(variables);
    this.cache = cache;
    this.disk = disk;
    this.uvWheel = uvWheel;
    List<String> content = new ArrayList<>(choice.requirements());
    content.addAll(choice.constraints());
    content.add(choice.platform().id()); // Unequal machines may share a home.
    String name = "torch-" + choice.build() + "-" + UserCache.key(content).substring(0, 8);
    this.folder = new EngineFolder(cache.engines().resolve(name));
  }

  /**
   * For this machine. Nothing is fetched or written yet.
   *
   * @param named null for the build that suits the GPUs
   * @throws org.estafette.training.config.setting.ConfigException if there is no such build
   */
  public static EngineInstall of(@Nullable TorchBuild named, Map<String, String> environment) {
    BuildChoice choice = BuildChoice.of(Platform.current(), Gpus.present(), named);
    return new EngineInstall(
        choice,
        Gpus.present(),
        EnginePython.environment(environment),
        UserCache.get(),
        Cache.Disk.REAL,
        Pins.uv(choice.platform()));
  }

  /** The build, the GPUs that it leaves out, and unless it is installed, its size. */
  public List<Notice> describe() throws IOException {
    List<Notice> lines = new ArrayList<>();
    String served = choice.served().stream().map(Gpu::describe).collect(Collectors.joining(", "));
    String use = served.isEmpty() ? ", which computes on this machine's CPU" : " for " + served;
    lines.add(Notice.of(Label.BUILD, choice.build() + ": PyTorch " + choice.build().torch() + use));
    Gpus.cautions(gpus).forEach(caution -> lines.add(Notice.caution(caution)));
    for (Gpu gpu : Gpus.forTraining(gpus)) {
      if (!choice.served().contains(gpu)) {
        lines.add(Notice.caution("the " + gpu.describe() + " needs another build than this one"));
      }
    }
    if (!folder.isComplete() && choice.platform().libraries().lacksVisualCpp(variables)) {
      lines.add(
          Notice.caution(
              "PyTorch needs Microsoft's Visual C++ runtime, which is not in System32; unless your"
                  + " Python brings its own, install"
                  + " https://aka.ms/vs/17/release/vc_redist.x64.exe"));
    }
    if (isOverridden()) {
      lines.add(
          Notice.caution(
              "this installation is not used while " + EnginePython.VARIABLE + " is set"));
    }
    lines.add(Notice.of(Label.FOLDER, folder.path().toString()));
    if (!folder.isComplete()) {
      long free = free();
      lines.add(
          Notice.of(
              Label.SIZE,
              Texts.format(
                  "about %s to download, and %s on the disk%s",
                  Sizes.bytes(choice.size().download()),
                  Sizes.bytes(choice.size().disk()),
                  free > 0 ? ", which has " + Sizes.bytes(free) + " free" : "")));
    }
    return lines;
  }

  /** Whether the user has named another Python, so that this one would not be used. */
  public boolean isOverridden() {
    return !tools.variable(EnginePython.VARIABLE).orElse("").isEmpty();
  }

  /** Whether it is complete and still runs, which it may not if it uses the system's Python. */
  public boolean isInstalled() {
    return folder.isComplete() && folder.probe(tools).isUsable();
  }

  private Path refusal() {
    return cache.engines().resolve("declined-" + choice.build());
  }

  /** Whether the user has said no to this build, and has not installed it since. */
  public boolean isDeclined() {
    return Files.exists(refusal());
  }

  /** Remembers that the user has said no. */
  public void decline() throws IOException {
    CacheFiles.write(refusal(), part -> Files.writeString(part, ""));
  }

  private Path silence() {
    return cache.engines().resolve("unanswered-" + choice.build());
  }

  /** Whether an offer of this build has timed out, and it has not been installed since. */
  public boolean isUnanswered() {
    return Files.exists(silence());
  }

  /** Remembers that nobody has answered. */
  public void noteUnanswered() throws IOException {
    CacheFiles.write(silence(), part -> Files.writeString(part, ""));
  }

  private long free() throws IOException {
    Path existing = folder.path();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    return disk.free(existing);
  }

  /** Refuses an installation for which the disk is too small. */
  public void checkRoom() throws IOException {
    long needed = choice.size().disk() - CacheFiles.bytesBelow(folder.downloads());
    long free = free();
    // Some network file systems report no size at all.
    if (free > 0 && needed > free) {
      throw new IOException(
          Texts.format(
              "the engine needs about %s, but the disk of %s has %s free; make room, or name"
                  + " another folder in %s",
              Sizes.bytes(needed), cache.folder(), Sizes.bytes(free), UserCache.VARIABLE));
    }
  }

  /** Installs it, unless that has been done. It waits for another process that is doing it. */
  public Interpreter run(ProgressPrinter printer) throws IOException {
    long began = System.nanoTime();
    try {
      Files.createDirectories(cache.engines());
      cache.keepEngine(folder.path());
      Files.createDirectories(folder.setup());
    } catch (IOException e) {
      throw new IOException(
          Texts.format(
              "cannot write in %s (%s); %s can name another folder",
              cache.folder(), UserCache.reason(e), UserCache.VARIABLE),
          e);
    }
    Runnable waiting =
        () ->
            printer.line(
                Notice.of(Label.WAITING, "for another process that is installing the engine"));
    try (Flock _ = CacheLock.await(folder.setup().resolve("lock"), waiting)) {
      if (!isInstalled()) {
        install(printer);
      }
      Files.deleteIfExists(refusal());
      Files.deleteIfExists(silence());
      Interpreter python = folder.probe(tools);
      String time = Sizes.seconds((System.nanoTime() - began) / 1e9);
      printer.line(Notice.of(Label.READY, "after " + time + ": " + python.describe()));
      return python;
    } catch (InterruptedIOException e) {
      throw new IOException(
          "the installation was interrupted; `estafette engine install` continues it", e);
    } finally {
      printer.clear();
    }
  }

  private void install(ProgressPrinter printer) throws IOException {
    PlatformFiles files = Platform.current().files();
    Files.deleteIfExists(folder.mark());
    Map<String, String> environment = Uv.environment(variables, folder);
    if (!choice.index().isEmpty()) {
      // Not an argument, since a mirror's address may hold a password.
      String index = tools.variable(TORCH_INDEX).filter(v -> !v.isEmpty()).orElse(choice.index());
      environment.merge("UV_INDEX", index, (others, own) -> own + " " + others);
    }
    InstallSteps steps = new InstallSteps(folder.setup(), environment);
    steps.endOrphan();
    removeHalfMade(files);
    checkRoom();
    Path program = Uv.get(uvWheel, folder.setup(), variables, printer::line);
    Uv uv = new Uv(program, folder, choice.platform());
    makeEnvironment(uv, steps, printer);
    Path python = tools.pythonIn(folder.environment());
    installPackages(uv, python, steps, printer);
    printer.line(Notice.of(Label.CHECKING, "that the libraries can be imported"));
    try {
      steps.run(List.of(python.toString(), "-I", "-c", IMPORT), () -> {});
    } catch (InstallSteps.Failed e) {
      throw new IOException("the installed libraries cannot be imported:\n" + e.getMessage(), e);
    }
    files.deleteTreeUnlessInUse(folder.downloads());
    CacheFiles.write(folder.mark(), part -> Files.writeString(part, ""));
  }

  /** Finished downloads stay, and linking them into a new environment takes only seconds. */
  private void removeHalfMade(PlatformFiles files) throws IOException {
    files.deleteTree(folder.environment());
    if (Files.isDirectory(folder.downloads())) {
      try (DirectoryStream<Path> parts = Files.newDirectoryStream(folder.downloads(), ".tmp*")) {
        for (Path part : parts) {
          files.deleteTree(part);
        }
      }
    }
  }

  private void makeEnvironment(Uv uv, InstallSteps steps, ProgressPrinter printer)
      throws IOException {
    printer.line(Notice.of(Label.PYTHON, "fetching version " + Uv.PYTHON));
    try {
      steps.run(uv.withOwnPython(), () -> {});
    } catch (InstallSteps.Failed own) {
      Platform.current().files().deleteTree(folder.environment());
      try {
        steps.run(uv.withSystemPython(), () -> {});
      } catch (InstallSteps.Failed system) {
        throw new IOException(
            Texts.format(
                "Python could not be fetched, and the system has none (expected %s):\n"
                    + "%s\n"
                    + "Install one, or name a mirror in UV_PYTHON_INSTALL_MIRROR",
                Uv.OTHER_PYTHONS, own.getMessage()),
            system);
      }
      String reason = String.valueOf(own.getMessage()).lines().toList().getLast().strip();
      printer.line(
          Notice.of(
              Label.PYTHON,
              "using the system's Python, because the download has failed ("
                  + reason.replaceFirst("(?i)^(caused by|cause|error|hint): ", "")
                  + ")"));
    }
  }

  private void installPackages(Uv uv, Path python, InstallSteps steps, ProgressPrinter printer)
      throws IOException {
    Files.write(folder.setup().resolve("constraints.txt"), choice.constraints());
    printer.line(Notice.of(Label.PACKAGES, "fetching " + String.join(", ", choice.requirements())));
    String total = " of about " + Sizes.bytes(choice.size().disk()) + " unpacked";
    Supplier<Notice> progress =
        () ->
            Notice.of(
                Label.PACKAGES, Sizes.bytes(CacheFiles.bytesBelow(folder.downloads())) + total);
    try {
      steps.run(uv.install(choice, python, "constraints.txt"), () -> printer.progress(progress));
    } catch (InstallSteps.Failed e) {
      throw new IOException(
          "the packages could not be installed:\n" + e.getMessage() + "\n" + advice(), e);
    }
  }

  private String advice() {
    String advice =
        "`estafette engine install` tries again, and keeps the packages that have arrived."
            + " UV_DEFAULT_INDEX or PIP_INDEX_URL can name a mirror of the package index";
    if (!choice.index().isEmpty()) {
      advice += ", and " + TORCH_INDEX + " one of " + choice.index();
    }
    if (choice.build() == TorchBuild.CPU && choice.platform().os() == Platform.Os.LINUX) {
      advice += ". The larger `--build cu132` needs only the package index, and runs on a CPU too";
    }
    return advice;
  }
}
