package org.estafette.training.feature.stages;

import org.estafette.algorithm.stage.Schedule;
import org.estafette.channel.ChannelConfig;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.setting.ConfigException;

/** What the settings say about chains of stages. */
public final class ChainSettings {
  private ChainSettings() {}

  /** Whether stages may turn up: because the run asks for them, or for lack of memory. */
  public static boolean wanted(RunConfig config) {
    return StagesSection.of(config).count() != 1;
  }

  /** Whether a node has asked for chains of another length than the run's. */
  public static boolean overruled(RunConfig node, RunConfig run) {
    return wanted(run) && StagesSection.of(run).count() != StagesSection.of(node).count();
  }

  /** For a node that has asked to be a stage of a run that has none. */
  public static ConfigException undivided(RunConfig node) {
    return new ConfigException(
        "--stages "
            + StagesSection.of(node).count()
            + " in a run that does not divide its model (expected 1 or auto); only `train` chooses"
            + " the stages");
  }

  static Schedule schedule(RunConfig config) {
    MethodChoice choice = StagesSection.of(config).schedule();
    return StagesSection.SCHEDULE.make(
        choice, provider -> provider.create(StagesSection.SCHEDULE.values(choice, provider)));
  }

  /**
   * The bytes of a stage host's streams, one each way to the coordinator and to each neighbour.
   *
   * @param ownDriver whether they lead to other machines
   */
  static long streams(RunConfig config, boolean ownDriver) {
    int term = config.network().channel().term();
    long each = ownDriver ? ChannelConfig.streamBytes(term) : ChannelConfig.localStreamBytes(term);
    return 2 * each * (StagesSection.of(config).count() == 2 ? 2 : 3);
  }
}
