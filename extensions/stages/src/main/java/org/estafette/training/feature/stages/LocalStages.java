package org.estafette.training.feature.stages;

import java.util.Map;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.memory.LocalHosts;
import org.estafette.training.plan.EngineKind;

/**
 * The stage hosts that the coordinator's machine starts in place of workers with the whole model.
 *
 * @param count how many; 0 if all of them are to join
 * @param threads that compute for each
 * @param memory the bytes that each has for its stage
 * @param processMemory the same with all that a process of its own needs
 */
public record LocalStages(int count, int threads, long memory, long processMemory)
    implements LocalHosts {
  @Override
  public String noun() {
    return "stage";
  }

  @Override
  public Map<String, String> settingsOfProcess() {
    return Map.of(
        "compute.threads", Integer.toString(threads), "compute.memory", processMemory + "B");
  }

  @Override
  public Settings settingsOfRun(RunConfig config) {
    boolean unasked = !EngineKind.of(config).dividesModel();
    return unasked && config.exchange().overlap() == ExchangeSection.Overlap.AUTO
        ? Settings.NONE.withDerived(
            "exchange.overlap",
            false,
            "a pipeline cannot train while it synchronizes its parameters")
        : Settings.NONE;
  }
}
