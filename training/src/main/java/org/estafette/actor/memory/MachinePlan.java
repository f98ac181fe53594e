package org.estafette.actor.memory;

import java.util.Map;
import java.util.Optional;
import org.estafette.actor.config.ExchangeSection;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.machine.WorkerChoice;
import org.estafette.actor.model.RunSize;
import org.estafette.actor.plan.EngineKind;

/**
 * How a run fits into this machine.
 *
 * @param size with which the machine computes
 * @param workers that it starts, which may be fewer than were asked for
 * @param streamsBase whether a validation reads the frozen weights from disk each time
 * @param stages that it starts in place of workers, if the run asks for them or the whole model
 *     does not fit
 * @param memory what all of that needs
 * @param inherited whether child processes compute with this size too
 */
public record MachinePlan(
    RunSize size,
    WorkerChoice workers,
    boolean streamsBase,
    Optional<LocalStages> stages,
    MemoryEstimate memory,
    boolean inherited) {
  /** What a run has to record of it, for other processes and for a resume. */
  public Map<String, String> settings(RunConfig config) {
    Map<String, String> settings = size.settingsSince(RunSize.of(config.model(), size.workers()));
    // Batches and recomputation are each machine's own choice.
    settings.keySet().removeIf(key -> !key.equals("model.base") && !inherited);
    boolean unasked = stages.isPresent() && EngineKind.of(config) != EngineKind.CHAIN;
    if (unasked && config.exchange().overlap() == ExchangeSection.Overlap.AUTO) {
      // What a chain sends around between two rounds looks like a slow exchange, but cannot
      // overlap.
      settings.put("exchange.overlap", "false");
    }
    return settings;
  }
}
