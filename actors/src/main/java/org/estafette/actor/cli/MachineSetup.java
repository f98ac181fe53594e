package org.estafette.actor.cli;

import com.typesafe.config.Config;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.feed.TableSettings;
import org.estafette.actor.machine.WorkerChoice;
import org.estafette.actor.memory.LocalStages;
import org.estafette.actor.memory.MachinePlan;
import org.estafette.actor.memory.Placement;
import org.estafette.actor.memory.Saving;
import org.estafette.actor.model.BaseSettings;
import org.estafette.actor.plan.EngineKind;
import org.estafette.actor.plan.Facts;
import org.estafette.actor.plan.Planner;
import org.estafette.actor.run.FittedInputs;
import org.estafette.actor.run.MachinePlanner;
import org.estafette.actor.run.RunBuilder;
import org.estafette.actor.run.RunInputs;
import org.estafette.actor.run.RunParts;
import org.estafette.actor.session.OpenedRun;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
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

  /** With an invitation, that holds only until a node joins. */
  private static final String WHILE_ALONE = "local-steps.share-alone=0.03";

  /** Takes {@link #ALONE} back. */
  private static final List<String> REOPENED =
      List.of("exchange.codec=auto", "exchange.overlap=auto", "local-steps.share=0.3", WHILE_ALONE);

  private final TrainingOptions options;
  private final List<String> typed;
  private final boolean processes;
  private final int moreJvms;

  /** Whether the number of workers is ours to choose. */
  private boolean open;

  private boolean local;
  private @Nullable WorkerChoice choice;
  private @Nullable LocalStages stages;
  private OpenedRun run;

  /**
   * Reads the configuration.
   *
   * @param local whether the workers train on this machine
   * @param processes whether each has a JVM of its own
   * @param moreJvms for the server and its standbys
   * @param facts what the planner is to know before anything is opened
   */
  MachineSetup(TrainingOptions options, boolean local, boolean processes, int moreJvms, Facts facts)
      throws IOException {
    this.options = options;
    this.typed = options.set;
    this.local = local;
    this.processes = processes;
    this.moreJvms = moreJvms;

    options.digestLater = true;
    this.run = FolderChoice.open(options, this::choose);
    if (options.resume && run.config().network().gateway().open() && beganAlone(run.config())) {
      options.set = Stream.concat(typed.stream(), REOPENED.stream()).toList();
      this.run = FolderChoice.open(options);
    }
    Planner.plan(run.config(), facts);
  }

  /** Whether a resumed run has the settings of {@link #ALONE} from its start. */
  private boolean beganAlone(RunConfig config) {
    Config values = config.source().getConfig("estafette");
    return ALONE.stream()
        .map(setting -> setting.split("="))
        .allMatch(s ->
            !options.userSets(s[0])
                && values.hasPath(s[0])
                && values.getAnyRef(s[0]).toString().equals(s[1]));
  }

  OpenedRun run() {
    return run;
  }

  /** Whether workers train on this machine, once the run is {@link #fit}. */
  boolean local() {
    return local;
  }

  /** The stages that this machine starts in place of workers, once the run is {@link #fit}. */
  @Nullable LocalStages stages() {
    return stages;
  }

  /** Goes on with this version of the run. */
  void use(OpenedRun other) {
    run = other;
  }

  /** Adds to the options of a new run. */
  private void choose() {
    options.set = typed;
    RunConfig first = options.read(null);

    // The worker of a chain is here, wherever its stages are.
    boolean hasWorkers = local || EngineKind.of(first) == EngineKind.CHAIN;
    open = hasWorkers && ConfigReader.isUnset(first, "workers.count");
    List<String> set = new ArrayList<>(typed);
    int workers = first.workers().count();
    int sites = TableSettings.apply(first) ? TableDefaults.sites(first).size() : 0;
    if (sites > 0 && ConfigReader.isUnset(first, "workers.count")) {
      // A site counts in the mean once for each of its workers.
      workers = local ? 1 : sites;
      set.add("workers.count=" + workers);
    } else if (open) {
      choice = choice == null ? WorkerChoice.ofCoordinator(first) : choice;
      if (choice.count() != workers) {
        workers = choice.count();
        set.add("workers.count=" + workers);
      }
    }
    if (sites > 0 && !options.userSets("workers.await-nodes")) {
      set.add("workers.await-nodes=" + (sites + (!local ? 0 : processes ? workers : 1)));
    }
    if (hasWorkers && workers == 1 && leavesExchangeOpen(first)) {
      if (first.network().gateway().open()) {
        set.add(WHILE_ALONE);
      } else if (allUnset(first, "cluster.host", "cluster.join")) {
        set.addAll(ALONE);
      }
    }
    options.set = set;
  }

  /** Whether the model is large, and the user has no say in its exchange. */
  private static boolean leavesExchangeOpen(RunConfig config) {
    return config.tuned()
        && WorkerChoice.isLarge(config)
        && !WorkerChoice.isFixed(config)
        && allUnset(config, "exchange", "local-steps", "outer", "inner.state");
  }

  private static boolean allUnset(RunConfig config, String... sections) {
    return Stream.of(sections).allMatch(section -> ConfigReader.isUnset(config, section));
  }

  /** As {@link #fit}, for a run that is going to train. */
  RunParts openParts(ReadProgress progress, Consumer<Notice> notices) throws IOException {
    return open(progress, notices, !options.resume);
  }

  /** Opens the data and the devices, and fits the run into memory. {@link #run} may change. */
  RunParts fit(ReadProgress progress, Consumer<Notice> notices) throws IOException {
    return open(progress, notices, false);
  }

  /**
   * @param digest whether to record the digests of the stored model. That reads all its weights, so
   *     it comes after all that may refuse the run.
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
                  inputs, machine, digest ? BaseSettings.digest(inputs.plan().config()) : Map.of());
          stages = machine.stages().orElse(null);
          run = run.with(parts);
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
        choice = null;
      }
      run = FolderChoice.open(options, this::choose);
    }
  }

  /** Whoever has asked for workers here, or lets nobody join, is told what they lack instead. */
  private boolean leavesTrainingToNodes(ReadProgress progress, Consumer<Notice> notices) {
    RunConfig config = run.config();
    boolean joinable = config.network().gateway().open() || config.listensForNodes();
    if (!local || !joinable || asksForWorkers()) {
      return false;
    }
    try (RunInputs inputs = run.openInputs(progress, notices)) {
      return MachinePlanner.onlyCoordinates(inputs);
    } catch (ConfigException | IOException e) {
      return false; // The first refusal stands.
    }
  }

  /** By what was typed: {@link #choose} adds a number of its own to the options. */
  private boolean asksForWorkers() {
    List<String> chosen = options.set;
    options.set = typed;
    boolean asks = options.workers != null || options.userSets("workers.count");
    options.set = chosen;
    return asks;
  }

  private Placement placement(RunConfig config) {
    boolean fresh = !options.resume;
    return new Placement(
        new WorkerChoice(
            local ? config.workers().count() : 0, choice == null ? "" : choice.reason()),
        true,
        processes,
        moreJvms,
        Saving.allowed(config, open, fresh, options::userSets),
        Placement.possible(config, fresh));
  }
}
