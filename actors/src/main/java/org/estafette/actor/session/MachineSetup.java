package org.estafette.actor.session;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.platform.Platform;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.rule.Known;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.memory.LocalHosts;
import org.estafette.training.memory.MachinePlan;
import org.estafette.training.memory.Placement;
import org.estafette.training.memory.Saving;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.model.FoundSettings;
import org.estafette.training.plan.Circumstance;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.Planner;
import org.estafette.training.python.Gpus;
import org.estafette.training.run.FittedInputs;
import org.estafette.training.run.MachinePlanner;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunInputs;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/**
 * Opens a run on this machine: it tells the rules which workers suit the machine, and resolves the
 * settings anew if fewer fit into its memory.
 */
public final class MachineSetup {
  private static final String WORKERS = "workers.count";

  private final RunStart start;
  private final boolean processes;
  private final int moreJvms;

  /** What the user has asked for, before the machine and the files have had their say. */
  private final RunConfig asked;

  private final Request found;
  private boolean local;
  private @Nullable WorkerChoice choice;
  private @Nullable LocalHosts hosts;
  private OpenedRun run;

  /**
   * Resolves the settings, as far as that is possible before the data is read.
   *
   * @param local whether the workers train on this machine
   * @param processes whether each has a JVM of its own
   * @param moreJvms for the server and its standbys
   * @param facts what the planner is to know before anything is opened
   */
  public MachineSetup(RunStart start, boolean local, boolean processes, int moreJvms, Facts facts)
      throws IOException {
    this.start = start;
    this.local = local;
    this.processes = processes;
    this.moreJvms = moreJvms;
    this.asked = start.request().resolve();
    this.choice = preferredWorkers();
    this.found = FoundSettings.of(onThisMachine(start.request()));
    this.run = start.open(found);
    Planner.plan(run.config(), facts);
  }

  /** For a run whose server and workers are all in this JVM. */
  public static MachineSetup inThisJvm(RunStart start) throws IOException {
    return new MachineSetup(start, true, false, 0, Facts.of(Circumstance.OPEN_LENGTH));
  }

  public OpenedRun run() {
    return run;
  }

  /** Whether workers train on this machine, once the run is {@link #fit}. */
  public boolean local() {
    return local;
  }

  /** The hosts that this machine starts in place of workers, once the run is {@link #fit}. */
  public @Nullable LocalHosts hosts() {
    return hosts;
  }

  public void use(OpenedRun other) {
    run = other;
  }

  /** The worker of a divided model is here, wherever its hosts are. */
  private boolean hasWorkers() {
    return local || EngineKind.of(asked).dividesModel();
  }

  /** Null unless the number is ours to choose. */
  private @Nullable WorkerChoice preferredWorkers() {
    return start.request().isNew() && hasWorkers() && leavesOpen(WORKERS)
        ? WorkerChoice.ofCoordinator(asked)
        : null;
  }

  private Request onThisMachine(Request request) {

    int workers = choice == null ? asked.workers().count() : choice.count();
    String reason = choice == null ? "" : choice.reason();
    if (reason.isEmpty() && workers != asked.workers().count()) {
      reason = "one for each divided model, or for each device that PyTorch computes on";
    }
    Known.Layout layout =
        !local
            ? Known.Layout.OTHER_NODES
            : processes ? Known.Layout.PROCESSES : Known.Layout.THREADS;
    boolean matters = asked.rewards().enabled() || !Gpus.forTraining().isEmpty();
    boolean onGpu = local && matters && WorkerChoice.expectsGpu(asked);
    return request.knowing(new Known.Machine(workers, reason, layout, sharing(workers), onGpu));
  }

  private Known.Sharing sharing(int workers) {
    if (local
        && workers > 2 * Math.max(4, Platform.current().machine().processors())
        && !asked.network().gateway().open()
        && leavesOpen(
            "cluster.host", "cluster.join", "workers.speeds", "local-steps", "exchange")) {
      return Known.Sharing.OVERSUBSCRIBED;
    }
    if (workers > 1 || !hasWorkers() || !leavesExchangeOpen()) {
      return Known.Sharing.SHARED;
    }
    if (asked.network().gateway().open()) {
      return Known.Sharing.ALONE_UNTIL_JOINED;
    }
    return leavesOpen("cluster.host", "cluster.join") ? Known.Sharing.ALONE : Known.Sharing.SHARED;
  }

  /** Whether the model is large, and the user has no say in its exchange. */
  private boolean leavesExchangeOpen() {
    return asked.tuned()
        && leavesOpen("exchange", "local-steps", "outer", "inner.state")
        && WorkerChoice.isLarge(asked)
        && !WorkerChoice.isFixed(asked);
  }

  private boolean leavesOpen(String... sections) {
    return Stream.of(sections).flatMap(asked::fixedIn).findAny().isEmpty();
  }

  /** As {@link #fit}, for a run that is going to train. */
  public RunParts openParts(ReadProgress progress, Consumer<Notice> notices) throws IOException {
    return open(progress, notices, start.request().isNew());
  }

  /** Opens the data and the devices, and fits the run into memory. {@link #run} may change. */
  public RunParts fit(ReadProgress progress, Consumer<Notice> notices) throws IOException {
    return open(progress, notices, false);
  }

  /**
   * @param digest whether to record the digests of the stored model and the data. That reads them
   *     whole, so it comes after all that may refuse the run.
   */
  private RunParts open(ReadProgress progress, Consumer<Notice> notices, boolean digest)
      throws IOException {
    Consumer<Notice> once = Notices.once(notices);
    while (true) {
      Placement placement = placement(run.config());
      try (FittedInputs fitted = run.fit(placement, progress, once)) {
        RunInputs inputs = fitted.inputs();
        MachinePlan machine = fitted.machine();
        if (machine.workers().count() == placement.workers().count()) {
          RunParts parts =
              RunBuilder.build(
                  inputs,
                  machine,
                  digest ? BaseSettings.digest(inputs.plan().config()) : Settings.NONE);
          hosts = machine.hosts().orElse(null);
          run =
              digest || !start.request().isNew()
                  ? checked(parts, once)
                  : run.with(parts.config(), run.existing());
          return parts;
        }
        choice = machine.workers();
      } catch (ConfigException e) {
        if (!leavesTrainingToNodes(progress, once)) {
          throw e;
        }
        once.accept(
            Notice.note("no worker starts here, because this machine cannot compute the model"));
        local = false;
        choice = preferredWorkers();
      }
      run = start.open(onThisMachine(found));
    }
  }

  private OpenedRun checked(RunParts parts, Consumer<Notice> notices) throws IOException {
    try {
      return run.checked(parts, notices);
    } catch (IOException | RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  /** Whoever has asked for workers here, or lets nobody join, is told what they lack instead. */
  private boolean leavesTrainingToNodes(ReadProgress progress, Consumer<Notice> notices) {
    RunConfig config = run.config();
    boolean joinable = config.network().gateway().open() || config.listensForNodes();
    if (!local || !joinable || asked.isSet(WORKERS)) {
      return false;
    }
    try (RunInputs inputs = run.openInputs(progress, notices)) {
      return MachinePlanner.onlyCoordinates(inputs);
    } catch (ConfigException | IOException e) {
      return false; // The first refusal stands.
    }
  }

  private Placement placement(RunConfig config) {
    boolean fresh = start.request().isNew();
    return new Placement(
        new WorkerChoice(
            local ? config.workers().count() : 0, choice == null ? "" : choice.reason()),
        true,
        processes,
        moreJvms,
        Saving.allowed(config, choice != null, fresh),
        Placement.possible(config, fresh),
        false);
  }
}
