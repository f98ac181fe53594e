package org.estafette.actor.cluster;

import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.files.FileSource;
import org.estafette.actor.process.Processes;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.run.Placement;
import org.estafette.actor.run.Saving;
import org.estafette.actor.run.TrainingParts;
import org.estafette.actor.run.WorkerChoice;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.UnreadableDataException;
import org.jspecify.annotations.Nullable;

/** Opens the model and the data of a run on a node that joins it. */
final class JoinedParts {
  private JoinedParts() {}

  /**
   * Uses the coordinator's configuration, with this node's own settings on top. This may take long.
   *
   * @param source the run's files; null if its coordinator is of a release that serves none
   * @param ownDriver whether the node runs a media driver, which takes memory
   */
  static TrainingParts open(
      RunDescription run, WorkerRole.Plan plan, @Nullable FileSource source, boolean ownDriver) {
    return plan.joined().parts(run, () -> load(run, plan, ownDriver));
  }

  private static TrainingParts load(RunDescription run, WorkerRole.Plan plan, boolean ownDriver) {
    RunConfig config =
        ConfigReader.parse(
            run.config(),
            plan.overrides(),
            key ->
                plan.notices()
                    .accept(
                        "  note      the coordinator's release "
                            + run.release()
                            + " has a key that this release does not know and ignores: "
                            + key));
    Processes processes = plan.processes().apply(run.run());
    if (processes == null && config.model().external()) {
      throw new ConfigException(
          "the workers of this run are external training processes (expected the command that"
              + " starts one: estafette node --join "
              + plan.join()
              + " -- python3 train.py)");
    }
    TrainingParts parts;
    try {
      parts =
          TrainingParts.open(config, ReadProgress.NONE, plan.notices(), processes)
              .placed(placement(config, plan), ownDriver);
    } catch (UnreadableDataException e) {
      throw new ConfigException(
          e.getMessage() + "; on this node, give its location with --data PATH");
    }
    try {
      if (processes == null) {
        plan.notices().accept("  compute   " + parts.threads().describe());
        plan.notices().accept("  memory    " + parts.memory().orElseThrow().describe());
      }
      parts.model().openBase();
      return parts;
    } catch (RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  private static Placement placement(RunConfig config, WorkerRole.Plan plan) {
    boolean open = plan.workers() == 0;
    return new Placement(
        open ? WorkerChoice.ofNode(config) : new WorkerChoice(plan.workers(), ""),
        false,
        false,
        0,
        Saving.allowed(config, open, false, config::typed),
        Placement.possible(config, false));
  }
}
