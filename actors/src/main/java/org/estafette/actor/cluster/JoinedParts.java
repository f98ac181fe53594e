package org.estafette.actor.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.https.NotAdmittedException;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.NodeSettings;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.engine.Engine;
import org.estafette.training.feed.DataExtension;
import org.estafette.training.feed.DataUse;
import org.estafette.training.feed.RunData;
import org.estafette.training.files.FileSource;
import org.estafette.training.files.FileSurvey;
import org.estafette.training.files.InvitedFiles;
import org.estafette.training.files.NodeFiles;
import org.estafette.training.files.OutdatedCopies;
import org.estafette.training.machine.EngineChoice;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.memory.MachinePlan;
import org.estafette.training.memory.Placement;
import org.estafette.training.memory.Saving;
import org.estafette.training.plan.Circumstance;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.Planner;
import org.estafette.training.process.Processes;
import org.estafette.training.python.EnginePython;
import org.estafette.training.run.FittedInputs;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunExtension;
import org.estafette.training.run.RunInputs;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/** Opens the model and the data of a run on a node that joins it. */
final class JoinedParts {
  private JoinedParts() {}

  /**
   * Chooses what the node does for the run, and opens it; the parameters are those of {@link
   * #open}.
   */
  static NodeWork work(
      RunDescription run, WorkerRole.Plan plan, FileSource source, boolean ownDriver) {
    RunConfig config = config(run, plan, plan.notices());
    Extensions.all(RunExtension.class).forEach(extension -> extension.checkNode(config));

    String duty = plan.offer().duty();
    if (duty == null && hasProgram(run, plan)) {
      // Before anything is fetched. With other work than workers, the node would never start its
      // program.
      Planner.plan(config, Facts.of(Circumstance.PROGRAM));
      return new NodeWorkers(open(run, plan, source, ownDriver), false);
    }
    NodeExtension.Joining node = new NodeExtension.Joining(run, plan, config, source, ownDriver);
    Optional<NodeWork> needed =
        Extensions.first(NodeExtension.class, e -> e.insteadOfWorkers(node));
    if (needed.isPresent()) {
      return needed.get();
    }
    if (duty != null) {
      throw Extensions.missing(duty);
    }
    try {
      return new NodeWorkers(open(run, plan, source, ownDriver), run.nodesValidate());
    } catch (ConfigException e) {
      return Extensions.first(NodeExtension.class, other -> other.afterRefusal(node, e))
          .orElseThrow(() -> e);
    }
  }

  private static boolean hasProgram(RunDescription run, WorkerRole.Plan plan) {
    try (Processes unstarted = plan.offer().processes().apply(run.run())) {
      return unstarted != null;
    }
  }

  /**
   * @throws ConfigException if the run has no place for a guest with these settings
   */
  static void checkGuest(RunDescription run, WorkerRole.Plan plan) {
    RunConfig config = config(run, plan, _ -> {});
    Planner.plan(config, Facts.of(Circumstance.GUEST, Circumstance.OPEN_LENGTH));
    Extensions.all(RunExtension.class).forEach(extension -> extension.checkNode(config));
  }

  /** Whether this node takes faults in that run. */
  static boolean allowsFaults(RunDescription run, WorkerRole.Plan plan) {
    try {
      return config(run, plan, _ -> {}).faults().enabled();
    } catch (RuntimeException e) {
      return false; // Loading fails for the same reason, and reports it.
    }
  }

  /**
   * Uses the coordinator's configuration, with this node's own settings on top. This may take long.
   *
   * @param ownDriver whether the node runs a media driver, which takes memory
   */
  static RunParts open(
      RunDescription run, WorkerRole.Plan plan, FileSource source, boolean ownDriver) {
    return plan.joined()
        .parts(
            run,
            source,
            plan.notices(),
            () -> load(run, withoutOutdatedCopies(run, plan, source), source, ownDriver));
  }

  /** Without its own paths, the node also reads the run's data with the run's settings. */
  private static WorkerRole.Plan withoutOutdatedCopies(
      RunDescription run, WorkerRole.Plan plan, FileSource source) {
    try {
      Set<String> outdated =
          OutdatedCopies.keys(
              config(run, plan, _ -> {}), source, NotAdmittedException.class, plan.notices());
      if (outdated.isEmpty()) {
        return plan;
      }
      WorkerRole.Plan rest = plan.with(plan.overrides().filter(s -> !outdated.contains(s.key())));
      config(run, rest, plan.notices()); // Names the settings that have lost their effect.
      return rest;
    } catch (IOException e) {
      throw NodeWork.cannotFetch(e);
    }
  }

  /** For {@code doctor}: what a join with these settings would use, fetch or miss. */
  static List<FileSurvey.Finding> survey(
      RunDescription run, WorkerRole.Plan plan, FileSource source) {
    try {
      WorkerRole.Plan current = withoutOutdatedCopies(run, plan, source);
      return FileSurvey.of(config(run, current, plan.notices()), source, plan.notices());
    } catch (JoinException e) {
      return List.of(new FileSurvey.Finding(false, String.valueOf(e.getMessage())));
    }
  }

  private static RunConfig config(
      RunDescription run, WorkerRole.Plan plan, Consumer<Notice> notices) {
    Settings sent = ConfigReader.sent(run.config());
    RunConfig config = NodeSettings.resolve(sent, plan.overrides(), notices);
    DataExtension data = DataExtension.of(config).orElse(null);
    if (data != null && config.isSet("data.path")) {
      config = NodeSettings.resolve(sent, data.forOtherFile(plan.overrides()), _ -> {});
    }
    return plan.access().route().ownRun() ? config : InvitedFiles.confine(config);
  }

  private static RunParts load(
      RunDescription run, WorkerRole.Plan plan, FileSource source, boolean ownDriver) {
    RunConfig config = config(run, plan, _ -> {});
    Processes processes = plan.offer().processes().apply(run.run());
    if (processes == null && EngineKind.of(config) == EngineKind.SCRIPT) {
      throw new ConfigException(
          "the workers of this run are external training processes (expected the command that"
              + " starts one: estafette node --join "
              + plan.access().join()
              + " -- python3 train.py)");
    }
    if (processes == null) {
      checkEngine(config);
    } else {
      processes.seed(config.seed());
    }
    NodeFiles files;
    RunParts parts;
    try {
      files = obtain(run, config, source, plan);
    } catch (RuntimeException e) {
      if (processes != null) {
        processes.close();
      }
      throw e;
    }
    try {
      parts = read(files, plan, processes, ownDriver, run.nodesValidate() && processes == null);
    } catch (RuntimeException e) {
      files.release().run();
      throw e;
    }
    try {
      if (processes == null) {
        parts.engine().introduction().forEach(plan.notices());
        if (parts.engine().site() != Engine.Site.CPU) {
          plan.notices()
              .accept(
                  Notice.of(Label.DEVICE, String.valueOf(parts.engine().facts().get("device"))));
        }
        plan.notices().accept(Notice.of(Label.COMPUTE, parts.threads().describe()));
        plan.notices().accept(Notice.of(Label.MEMORY, parts.memory().orElseThrow().describe()));
      }
      parts.engine().prepare();
      return parts;
    } catch (RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  /** Checks the engine before the model is fetched, which may take an hour. */
  private static void checkEngine(RunConfig config) {
    EngineChoice choice = EngineChoice.of(config);
    if (choice.want() != EngineChoice.Want.REQUIRED) {
      return;
    }
    Optional<String> missing = choice.whyMissing(choice.pythons());
    if (missing.isPresent()) {
      throw PlainCause.attach(new ConfigException(missing.get()), EnginePython.MISSING);
    }
  }

  private static NodeFiles obtain(
      RunDescription run, RunConfig config, FileSource source, WorkerRole.Plan plan) {
    Consumer<Notice> notices = plan.notices();
    try {
      NodeFiles files =
          NodeFiles.obtain(
              config, source, run.server().onThisMachine(), NotAdmittedException.class, notices);
      if (files.ownData() || !config.isSet("data.path")) {
        return files;
      }
      try {
        RunConfig asInRun =
            NodeSettings.withRunsData(files.config(), ConfigReader.sent(run.config()), notices);
        return new NodeFiles(asInRun, null, files.tokens(), files.release());
      } catch (RuntimeException e) {
        files.release().run();
        throw e;
      }
    } catch (IOException e) {
      throw NodeWork.cannotFetch(e);
    }
  }

  private static RunParts read(
      NodeFiles files,
      WorkerRole.Plan plan,
      @Nullable Processes processes,
      boolean ownDriver,
      boolean validates) {
    RunConfig config = files.config();
    Placement placement = placement(config, plan, validates);
    Consumer<Notice> notices = Notices.once(plan.notices());
    try {
      RunData run = files.run();
      // With its own data, each worker has a share, and only the open data tells how many fit.
      for (int workers = placement.workers().count(); ; ) {
        DataUse use =
            run == null
                ? DataUse.joining(config, plan.joined()::openFile)
                : new DataUse.Own(workers, run);
        FittedInputs.Opener opener =
            device ->
                RunInputs.open(device.apply(config), use, ReadProgress.NONE, notices, processes);
        try (FittedInputs fitted = FittedInputs.open(opener, placement, ownDriver)) {
          RunInputs inputs = fitted.inputs();
          MachinePlan machine = fitted.machine();
          if (run == null || processes != null || machine.workers().count() >= workers) {
            RunParts parts = RunBuilder.build(inputs, machine, Settings.NONE);
            try {
              files.check(parts.dataset());
            } catch (ConfigException e) {
              parts.close();
              throw e;
            }
            inputs.afterClose(files.release());
            return parts;
          }
          workers = machine.workers().count();
        }
      }
    } catch (UncheckedIOException e) {
      if (!StreamSection.of(config).enabled()) {
        throw e;
      }
      throw NodeWork.cannotFetch(Objects.requireNonNull(e.getCause()));
    } catch (UnreadableDataException e) {
      throw new ConfigException(
          e.getMessage()
              + (files.ownData() ? "" : "; on this node, give its location with --data PATH"),
          e);
    }
  }

  private static Placement placement(RunConfig config, WorkerRole.Plan plan, boolean validates) {
    boolean open = plan.offer().workers() == 0;
    return new Placement(
        open ? WorkerChoice.ofNode(config) : new WorkerChoice(plan.offer().workers(), ""),
        false,
        false,
        0,
        Saving.allowed(config, open, false),
        Placement.possible(config, false),
        validates);
  }
}
