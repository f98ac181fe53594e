package org.estafette.actor.run;

import java.util.Map;
import java.util.function.Consumer;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.ProcessModel;

/**
 * Says which runs of a built-in model a user's program can join. It has no rules of its own: it
 * asks the others about the same run, as if that had begun with the program.
 */
public final class ProgramRules {
  private ProgramRules() {}

  /**
   * Refuses what the configuration alone rules out.
   *
   * @throws ConfigException with the reason
   */
  public static void check(RunConfig config) {
    asIfBegunWithProgram(
        config,
        run -> {
          TrainingParts.checkFeatures(run);
          EpochRules.checkJoiningProgram(run);
          ConfiguredMethods.checkStages(run);
          ConfiguredMethods.checkRounds(run, true);
          ConfiguredBatches.checkProgram(run);
        });
  }

  /** Refuses what the run's data rules out. */
  static void check(RunConfig config, Dataset dataset) {
    asIfBegunWithProgram(config, run -> ConfiguredLoss.checkProgram(run, dataset));
  }

  private static void asIfBegunWithProgram(RunConfig config, Consumer<RunConfig> rules) {
    if (config.model().external()) {
      return;
    }
    try {
      rules.accept(ConfigReader.with(config, Map.of("model.kind", ProcessModel.KIND)));
    } catch (ConfigException e) {
      throw new ConfigException(
          "your program cannot join this run: "
              + e.getMessage()
              + "\n  to join with the run's own model, leave out -- and the command after it",
          e);
    }
  }
}
