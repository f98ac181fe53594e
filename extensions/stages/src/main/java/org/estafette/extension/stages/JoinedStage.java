package org.estafette.extension.stages;

import java.io.IOException;
import java.util.Optional;
import org.estafette.actor.cluster.NodeWork;
import org.estafette.actor.cluster.WorkerRole;
import org.estafette.actor.https.NotAdmittedException;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feature.stages.ChainSettings;
import org.estafette.training.feature.stages.StageFiles;
import org.estafette.training.feature.stages.StageParts;
import org.estafette.training.feature.stages.StagesSection;
import org.estafette.training.files.ExtraFiles;
import org.estafette.training.files.FileSource;
import org.estafette.training.plan.EngineKind;

/**
 * Decides whether a node that joins is a stage, and opens it as one.
 *
 * @param config the run's, with the node's own settings
 * @param source the run's files
 */
record JoinedStage(
    RunDescription run,
    WorkerRole.Plan plan,
    RunConfig config,
    FileSource source,
    boolean ownDriver) {
  /** Empty if the node is to try whole-model workers. It has then fetched nothing. */
  Optional<NodeWork> ifNeeded() {
    if (EngineKind.of(config).dividesModel()) {
      checkCount();
      return Optional.of(open(files().orElseThrow(() -> ChainSettings.undivided(config))));
    }
    if (!StagesSection.of(config).automatic()
        || plan.offer().workers() > 1
        || plan.joined().keepsParts(run)) {
      return Optional.empty();
    }
    Optional<StageFiles> files = files();
    if (files.isPresent() && StageParts.isNeeded(config, files.get().facts())) {
      return Optional.of(forLackOfMemory(files.get()));
    }
    files.ifPresent(StageFiles::close);
    return Optional.empty();
  }

  /** A stage in place of workers that were refused; empty if it cannot be. */
  Optional<NodeWork> insteadOf(ConfigException refusal) {
    if (plan.offer().workers() > 1 || !StageParts.wouldHelp(config, refusal)) {
      return Optional.empty();
    }
    return files().map(this::forLackOfMemory);
  }

  private NodeWork forLackOfMemory(StageFiles files) {
    plan.notices()
        .accept(
            Notice.of(Label.MEMORY, "is too short for the whole model, so this node is a stage"));
    return open(files);
  }

  private void checkCount() {
    if (plan.offer().workers() > 1) {
      throw new ConfigException(
          "--workers "
              + plan.offer().workers()
              + " on a node that is one stage (expected none); start a node for each stage, or add"
              + " --stages 1 for workers with the whole model");
    }
    if (ChainSettings.overruled(config, ConfigReader.joined(run.config(), Settings.NONE))) {
      plan.notices()
          .accept(Notice.note("this node is a stage, and the run decides how many a chain has"));
    }
  }

  private Optional<StageFiles> files() {
    try {
      return StageFiles.of(
          config, ExtraFiles.of(config, source, NotAdmittedException.class, plan.notices()));
    } catch (IOException e) {
      throw NodeWork.cannotFetch(e);
    }
  }

  private NodeWork open(StageFiles files) {
    if (config.isSet("data.path") || config.isSet("data.validation")) {
      plan.notices().accept(Notice.note("a stage reads no data, so it does not use this node's"));
    }
    return plan.joined()
        .host(run, () -> new NodeStage(StageParts.open(config, files, ownDriver, plan.notices())));
  }
}
