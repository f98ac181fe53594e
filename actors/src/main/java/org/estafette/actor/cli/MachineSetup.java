package org.estafette.actor.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.run.Placement;
import org.estafette.actor.run.Saving;
import org.estafette.actor.run.TrainingParts;
import org.estafette.actor.run.WorkerChoice;
import org.estafette.actor.session.OpenedRun;
import org.estafette.algorithm.data.ReadProgress;
import org.jspecify.annotations.Nullable;

/**
 * Opens the run of {@code train} with the workers that suit this machine. Their number is settled
 * first, and recorded as if it had been typed, because tuning and the shards depend on it.
 */
final class MachineSetup {
  /**
   * A worker that is alone learns the same in rounds of any length, so it need not spend time or
   * memory on frequent, compressed or overlapped exchanges.
   */
  private static final List<String> ALONE =
      List.of("exchange.codec=none", "exchange.overlap=false", "local-steps.share=0.03");

  private final TrainingOptions options;
  private final List<String> typed;
  private final boolean local;
  private final boolean processes;
  private final int moreJvms;

  /** Whether the number of workers is ours to choose. */
  private boolean open;

  private @Nullable WorkerChoice choice;
  private OpenedRun run;

  /**
   * Reads the configuration.
   *
   * @param local whether the workers train on this machine
   * @param processes whether each has a JVM of its own
   * @param moreJvms for the server and its standbys
   */
  MachineSetup(TrainingOptions options, boolean local, boolean processes, int moreJvms)
      throws IOException {
    this.options = options;
    this.typed = options.set;
    this.local = local;
    this.processes = processes;
    this.moreJvms = moreJvms;
    options.digestLater = true;
    this.run = FolderChoice.open(options, this::choose);
  }

  OpenedRun run() {
    return run;
  }

  /** Goes on with this version of the run. */
  void use(OpenedRun other) {
    run = other;
  }

  /** Adds to the options of a new run. */
  private void choose() {
    options.set = typed;
    RunConfig first = options.read(null);
    open = local && ConfigReader.isUnset(first, "workers.count");
    List<String> set = new ArrayList<>(typed);
    int workers = first.workers().count();
    if (open) {
      choice = choice == null ? WorkerChoice.ofCoordinator(first) : choice;
      if (choice.count() != workers) {
        workers = choice.count();
        set.add("workers.count=" + workers);
      }
    }
    if (local && workers == 1 && staysAlone(first)) {
      set.addAll(ALONE);
    }
    options.set = set;
  }

  /** Whether no other machine can join, and the user has no say in the exchange. */
  private static boolean staysAlone(RunConfig config) {
    return config.tuned()
        && WorkerChoice.isLarge(config)
        && !WorkerChoice.isFixed(config)
        && List.of(
                "cluster.host", "cluster.join", "exchange", "local-steps", "outer", "inner.state")
            .stream()
            .allMatch(section -> ConfigReader.isUnset(config, section));
  }

  /** As {@link #fit}, for a run that is going to train. */
  TrainingParts openParts(ReadProgress progress, Consumer<String> notices) throws IOException {
    TrainingParts fitted = fit(progress, notices);
    TrainingParts parts = options.resume ? fitted : fitted.withDigest();
    run = run.with(parts);
    return parts;
  }

  /** Opens the data and the devices, and fits the run into memory. {@link #run} may change. */
  TrainingParts fit(ReadProgress progress, Consumer<String> notices) throws IOException {
    Consumer<String> once = TrainingParts.once(notices);
    while (true) {
      RunConfig config = run.config();
      int workers = local ? config.workers().count() : 0;
      boolean fresh = !options.resume;
      TrainingParts parts =
          run.openParts(progress, once)
              .placed(
                  new Placement(
                      new WorkerChoice(workers, choice == null ? "" : choice.reason()),
                      true,
                      processes,
                      moreJvms,
                      Saving.allowed(config, open, fresh, options::userSets),
                      Placement.possible(config, fresh)));
      if (parts.threads().workers() == workers) {
        run = run.with(parts);
        return parts;
      }
      parts.close();
      choice = WorkerChoice.byMemory(parts.threads().workers());
      run = FolderChoice.open(options, this::choose);
    }
  }
}
