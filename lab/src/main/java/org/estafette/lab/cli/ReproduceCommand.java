package org.estafette.lab.cli;

import com.google.auto.service.AutoService;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.estafette.actor.cli.CommandProvider;
import org.estafette.cli.print.ReadProgressPrinter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.reproduce.Experiments;
import org.estafette.lab.reproduce.LongExperiment;
import org.estafette.lab.reproduce.MachineSpeedup;
import org.estafette.lab.reproduce.ResultFolder;
import org.estafette.lab.reproduce.RewardSpeedup;
import org.estafette.notice.Texts;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code estafette reproduce}: repeats published experiments. */
@AutoService(CommandProvider.class)
@Command(
    name = "reproduce",
    description =
        "Repeats a published experiment and checks its claims against measurements: tables,"
            + " curves and a verdict. Exits with status 1 if a published claim fails.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette reproduce --list",
      "  estafette reproduce relay-quadratics",
      "  estafette reproduce relay-loss --quick --out loss",
      "  estafette reproduce relay-cifar --data cifar-10-batches-bin",
      "  estafette reproduce machines --model my/base --data chats.jsonl --quick",
    })
public final class ReproduceCommand implements Callable<Integer>, CommandProvider {
  @Parameters(arity = "0..1", paramLabel = "NAME", description = "The experiment; see --list.")
  @Nullable String name;

  @Option(names = "--list", description = "Lists the experiments.")
  boolean list;

  @Option(
      names = "--quick",
      description = "Fewer sizes, seeds and rounds: checks the same claims faster.")
  boolean quick;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Random seed. Default: ${DEFAULT-VALUE}.")
  long seed;

  @Option(
      names = "--data",
      paramLabel = "PATH",
      description =
          "For relay-cifar: the folder of CIFAR-10's binary version. Default: generated images. For"
              + " speedup, crowds, links, link-methods, ladder, compression, stages and paths: a"
              + " text. Default: the JDK's sources. For machines: chats. For rewards: problems.")
  @Nullable Path data;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "Output folder; existing results are replaced, but machines and rewards reuse the runs"
              + " kept there. Default: runs/reproduce/NAME.")
  @Nullable Path out;

  @Mixin MachinesOptions machines = new MachinesOptions();

  @Override
  public String after() {
    return "simulate";
  }

  @Override
  public Integer call() throws Exception {
    PrintStream to = System.out;
    if (list) {
      for (Experiment e : Experiments.all()) {
        to.printf(Locale.ROOT, "  %-18s %s%n", e.name(), e.about());
      }
      return ExitStatus.OK.code();
    }
    if (name == null) {
      throw new ConfigException(
          "reproduce: no experiment given (expected one of " + Experiments.names() + ")");
    }
    Experiment experiment = Experiments.named(name, data, new ReadProgressPrinter(to, true));
    Path folder = out != null ? out : Path.of("runs", "reproduce", experiment.name());
    if (experiment instanceof MachineSpeedup) {
      experiment = machines.experiment(data, folder);
    } else if (experiment instanceof RewardSpeedup) {
      experiment = machines.withRewards(data, folder);
    } else if (!machines.typed().isEmpty()) {
      throw ConfigException.formatted(
          "reproduce %s%s (expected these only for machines and rewards)", name, machines.typed());
    }
    if (experiment instanceof LongExperiment lengthy) {
      experiment = lengthy.keepingRunsIn(folder.resolve("runs"));
    }
    to.println("  " + experiment.about());
    long start = System.nanoTime();
    ExperimentResult findings =
        experiment.run(
            new Experiment.Effort(quick, seed),
            line ->
                to.printf(
                    Locale.ROOT, "  %6.1f s  %s%n", (System.nanoTime() - start) * 1e-9, line));
    String how =
        Texts.format(
            "`estafette reproduce %s%s%s%s`",
            experiment.name(),
            (quick ? " --quick" : "") + (data == null ? "" : " --data " + data.getFileName()),
            machines.typed(),
            seed == 0 ? "" : " --seed " + seed);
    ResultFolder.write(folder, experiment, findings, how);
    for (ExperimentResult.Claim claim : findings.claims()) {
      to.printf(Locale.ROOT, "  %-6s %s%n", claim.verdict(), claim.text());
      to.println("         " + claim.measured());
    }
    if (findings.claims().isEmpty()) {
      to.println(ResultFolder.tables(findings));
    }
    to.println("  written   " + folder);
    // As for doctor: the command itself worked, but a check failed.
    return findings.refutes() ? ExitStatus.UNEXPECTED.code() : ExitStatus.OK.code();
  }
}
