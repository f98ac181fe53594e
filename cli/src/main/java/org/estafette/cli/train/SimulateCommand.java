package org.estafette.cli.train;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.session.OpenedRun;
import org.estafette.actor.session.RecordedRun;
import org.estafette.actor.session.Resumption;
import org.estafette.cli.print.ProgressPrinter;
import org.estafette.cli.print.ReadProgressPrinter;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.InterruptHandler;
import org.estafette.cli.process.RunFailedException;
import org.estafette.cli.progress.Detail;
import org.estafette.cli.progress.ProgressDisplay;
import org.estafette.device.Devices;
import org.estafette.device.ProcessMemory;
import org.estafette.history.HistoryListener;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.simulation.SimulationState;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.method.ConfiguredMailbox;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunInputs;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.simulation.SimulatedHistory;
import org.estafette.training.simulation.SimulatedRun;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code estafette simulate}: runs the same algorithms in virtual time. */
@Command(
    name = "simulate",
    description =
        "Runs the same algorithms in virtual time: real gradients, a virtual clock, bit for bit"
            + " repeatable.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette simulate conf/sim/mixture.conf",
      "  estafette simulate conf/sim/mixture.conf --seed 43 --set outer.rate=0.35",
      "  estafette simulate conf/sim/mixture.conf --faults kill-worker",
      "  estafette simulate --resume                 continue the newest run",
    })
public final class SimulateCommand implements Callable<Integer> {
  @Mixin TrainingOptions options = new TrainingOptions();

  @Override
  public Integer call() throws Exception {
    PrintStream out = options.json ? System.err : System.out;
    OpenedRun run = FolderChoice.open(options).withItsSampleNumbers();
    SettingNotes.of(options, run.config()).forEach(Notices.printer(out));
    try (RunInputs inputs =
            run.openInputs(new ReadProgressPrinter(out, options.plain), Notices.printer(out));
        RunParts parts = RunBuilder.build(inputs)) {
      ConfiguredMailbox.check(parts.config());
      checkMemory(parts);
      Stream<String> gateway =
          parts.config().network().gateway().open() ? Stream.of("gateway.*") : Stream.empty();
      Stream.concat(gateway, parts.exchange().notSimulated().stream())
          .map(
              key -> Notice.caution("no effect in this run: " + key + " (needs `estafette train`)"))
          .forEach(Notices.printer(out));
      parts.cautions().forEach(Notices.printer(out));
      parts.threads().divide(0); // The workers take turns.
      RunFolder folder = run.checked(parts, Notices.printer(out)).begin();
      try {
        return simulate(folder, parts, out);
      } catch (Exception e) {
        run.rollBack(folder);
        throw e;
      }
    }
  }

  /** A simulation is not fitted to the machine, so this refuses only what is far too large. */
  private static void checkMemory(RunParts parts) {
    RunConfig config = parts.config();
    int copies = parts.exchange().composite().isPresent() ? 1 : config.workers().count();
    double least = (double) copies * parts.model().layout().length() * Float.BYTES;
    if (parts.plan().engine() == EngineKind.JAVA && Devices.gpus().isEmpty()) {
      least = Math.max(least, (double) parts.engine().memory().worker().bytes());
    }
    double room = (double) Math.max(ProcessMemory.available(), config.device().memory());
    if (least > room) {
      throw ConfigException.formatted(
          "the simulation needs at least %,.1f GB of memory (expected at most the %,.1f GB"
              + " available); choose fewer --workers, a smaller --batch or --context, or a"
              + " smaller model",
          least / 1e9, room / 1e9);
    }
  }

  private int simulate(RunFolder folder, RunParts parts, PrintStream out) throws Exception {
    RunConfig config = parts.config();
    StateCheckpoints checkpoints = RecordedRun.checkpoints(folder, parts);
    AtomicBoolean interrupted = new AtomicBoolean();
    InterruptHandler.onFirst(() -> interrupted.set(true));
    try (ProgressDisplay display =
            ProgressDisplay.of(out, options.plain, Detail.USUAL, config.tokens());
        RecordedRun record =
            RecordedRun.simulated(
                folder,
                parts,
                checkpoints,
                metric -> ProgressPrinter.showSimulated(display, metric),
                display::show);
        SimulatedHistory history = history(folder, parts, out);
        SimulatedRun run =
            new SimulatedRun(
                parts,
                record.monitor(),
                checkpoints,
                history == null ? HistoryListener.NONE : history)) {
      RunMonitor monitor = record.monitor();
      record.onDivergence(back -> SummaryPrinter.rollback(back, "").forEach(display::message));
      if (options.resume) {
        if (config.withoutServer()) {
          throw new ConfigException(
              "--resume: a simulated run without a server does not save its workers' state"
                  + " (expected a run with a server; or continue from its model with `estafette"
                  + " train --resume`)");
        }
        if (run.cannotResume()) {
          throw new ConfigException(
              "--resume: a simulated run with faults, nodes, lines or overlap cannot be resumed"
                  + " (expected a run without estafette.faults.plan, simulation.nodes,"
                  + " simulation.lines and a Mailbox of your own, with exchange.overlap = false;"
                  + " or continue from its model"
                  + " with `estafette train --resume`)");
        }
        if (beginsAnew(config, checkpoints)) {
          out.println(
              "  resumed from the start, because a checkpoint cannot hold overlapped rounds; the"
                  + " result is the same");
          run.start();
        } else {
          resume(folder, checkpoints, run, out);
        }
      } else {
        run.start();
      }
      // People simulate to compare methods, so the first and last lines name them.
      ProgressPrinter.header(display, parts.overview(), Detail.VERBOSE);
      display.message("  run       " + folder.path() + " (seconds are virtual)");
      run.reportDivision();
      monitor.activity().showOn(display::activity);
      var shown = new ProgressPrinter.LastShownValidation();
      long[] savedAt = {System.nanoTime()};
      try {
        run.run(
            () -> interrupted.get() || !monitor.divergenceReason().isEmpty(),
            at -> {
              display.expect(monitor.secondsLeft());
              display.update(shown.next(monitor.now(), at, monitor.now().rate()));
              if (System.nanoTime() - savedAt[0] > config.output().checkpoint().every().toNanos()
                  && run.atRest()) {
                save(checkpoints, run);
                savedAt[0] = System.nanoTime();
              }
            });
      } catch (ConfigException e) {
        if (monitor.now().version() > 0 && config.rewards().enabled()) {
          // A reward fails within a round, where only the model can be saved.
          Path model = checkpoints.write(run.model(), monitor.counters());
          record.failed(e).forEach(text -> display.show(Notice.of(Label.WARNING, text).aligned()));
          display.message("  model     " + model + " (`estafette train --resume` continues it)");
        }
        throw e;
      }
      if (!interrupted.get()) {
        run.validate();
      }
      run.reportBusyShares();
      Path checkpoint;
      if (run.cannotResume()) {
        run.end();
        checkpoint =
            checkpoints.writeServerOfSimulation(
                run.model(), monitor.counters(), !interrupted.get());
      } else {
        run.runToRest();
        checkpoint = save(checkpoints, run);
      }
      display.close();
      RunEnd end = end(run, interrupted.get(), monitor);
      Summary summary = record.finish(checkpoint, end);
      SummaryPrinter.print(out, Detail.VERBOSE, folder, config, summary, checkpoint);
      Optional.ofNullable(record.rollback())
          .ifPresent(back -> SummaryPrinter.rollback(back, "").forEach(out::println));
      if (options.json) {
        System.out.println(summary.toJson());
      }
      if (end instanceof RunEnd.Other(String why)) {
        throw RunFailedException.endedEarly(summary.tokens(), config.tokens(), why);
      }
    }
    return interrupted.get() ? ExitStatus.INTERRUPTED.code() : ExitStatus.OK.code();
  }

  /** Null if none is recorded. */
  private @Nullable SimulatedHistory history(RunFolder folder, RunParts parts, PrintStream out) {
    RunConfig config = parts.config();
    if (!config.output().history().record() || options.resume && config.withoutServer()) {
      return null;
    }
    if (options.resume) {
      // The pushes in flight, which the first part has recorded as lost, would arrive after all.
      out.println(
          Notice.caution("the history ends where this simulation was interrupted").indented());
      return null;
    }
    return new SimulatedHistory(parts, folder.path());
  }

  private static RunEnd end(SimulatedRun run, boolean interrupted, RunMonitor monitor) {
    if (run.finished() || interrupted) {
      return run.finished() ? RunEnd.FINISHED : RunEnd.INTERRUPTED;
    }
    String why = monitor.divergenceReason();
    return new RunEnd.Other(why.isEmpty() ? "no events are left (have all workers died?)" : why);
  }

  private static Path save(StateCheckpoints checkpoints, SimulatedRun run) {
    try {
      return checkpoints.write(run.state());
    } catch (IOException e) {
      throw new RunFailedException("the checkpoint could not be written: " + e.getMessage());
    }
  }

  /** Whether synchronous rounds may have overlapped, so that no checkpoint has their workers. */
  private static boolean beginsAnew(RunConfig config, StateCheckpoints checkpoints)
      throws IOException {
    if (!config.synchronous() || config.exchange().overlap() != ExchangeSection.Overlap.AUTO) {
      return false;
    }
    StoredCheckpoint newest = checkpoints.latest().checkpoint();
    return newest == null || StateCheckpoints.ofInterruptedSimulation(newest);
  }

  private static void resume(
      RunFolder folder, StateCheckpoints checkpoints, SimulatedRun run, PrintStream out)
      throws IOException {
    StoredCheckpoint from = Resumption.newest(folder, checkpoints, Notices.printer(out));
    SimulationState state = checkpoints.readSimulation(from, run::lease);
    if (state.server().finished()) {
      throw new ConfigException(
          "the simulated run has finished: there is nothing to resume (a longer run has a different"
              + " schedule, so it must start from scratch)");
    }
    try {
      run.restore(state);
    } catch (IllegalArgumentException e) {
      throw new CheckpointException("--resume: " + e.getMessage());
    }
    out.println("  resumed from " + from.folder() + ", virtual second " + run.now());
  }
}
