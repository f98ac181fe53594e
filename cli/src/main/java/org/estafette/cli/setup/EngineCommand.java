package org.estafette.cli.setup;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.estafette.cli.process.ExitStatus;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.ProgressPrinter;
import org.estafette.platform.Gpu;
import org.estafette.training.python.EngineInstall;
import org.estafette.training.python.EnginePython;
import org.estafette.training.python.Gpus;
import org.estafette.training.python.Interpreter;
import org.estafette.training.python.TorchBuild;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code estafette engine}: what the PyTorch engine would run on, and its installation. */
@Command(
    name = "engine",
    description = "Shows the GPUs and Pythons for the PyTorch engine, or installs it.",
    mixinStandardHelpOptions = true,
    subcommands = EngineCommand.Install.class,
    footer = {
      "",
      "Examples:",
      "  estafette engine",
      "  estafette engine install",
      "  estafette cache clean engine    removes it",
    })
public final class EngineCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    for (Gpu gpu : Gpus.present()) {
      System.out.println(
          "  gpu       "
              + gpu.describe()
              + (gpu.driver().isEmpty() ? "" : ", driver " + gpu.driver())
              + (Gpus.forTraining().contains(gpu) ? "" : "; not used for training"));
    }
    if (Gpus.present().isEmpty()) {
      System.out.println("  gpu       none");
    }
    Gpus.cautions().forEach(caution -> System.out.println(Notice.caution(caution).indented()));
    EnginePython.Found found = EnginePython.find();
    found.seen().forEach(python -> System.out.println("  python    " + python.describe()));
    List<Interpreter> usable = found.usable();
    System.out.println(
        "  engine    "
            + (usable.isEmpty()
                ? "not installed; `estafette engine install` installs it"
                : "runs in "
                    + usable.getFirst().path()
                    + (usable.size() > 1 ? ", or in the next Python that can use the GPU" : "")));
    return ExitStatus.OK.code();
  }

  /** {@code engine install}: makes an environment in the cache. */
  @Command(
      name = "install",
      description = "Installs Python, PyTorch, transformers and PEFT into Estafette's cache.",
      mixinStandardHelpOptions = true,
      footer = {
        "",
        "Examples:",
        "  estafette engine install",
        "  estafette engine install --build cu126 --dry-run",
      })
  static final class Install implements Callable<Integer> {
    @Option(
        names = "--build",
        paramLabel = "BUILD",
        description =
            "The build of PyTorch: ${COMPLETION-CANDIDATES}. Default: the one for this machine's"
                + " GPU and driver.")
    @Nullable TorchBuild build;

    @Option(names = "--dry-run", description = "Print the build and its size, and fetch nothing.")
    boolean dryRun;

    @Override
    public Integer call() throws IOException {
      EngineInstall install = EngineInstall.of(build, System.getenv());
      ProgressPrinter printer = new ProgressPrinter(System.out, false);
      install.describe().forEach(printer::line);
      if (install.isInstalled()) {
        printer.line(Notice.of(Label.READY, "it is installed already"));
      } else if (dryRun) {
        install.checkRoom();
      } else {
        install.run(printer);
      }
      return ExitStatus.OK.code();
    }
  }
}
