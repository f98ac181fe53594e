package org.estafette.training.memory;

import java.util.Optional;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.model.RunSize;

/**
 * How a run fits into this machine.
 *
 * @param size with which the machine computes
 * @param workers that it starts, which may be fewer than were asked for
 * @param streamsBase whether a validation reads the frozen weights from disk each time
 * @param hosts that it starts in place of workers, if the run asks for them or the whole model does
 *     not fit
 * @param memory what all of that needs
 * @param inherited whether child processes compute with this size too
 */
public record MachinePlan(
    RunSize size,
    WorkerChoice workers,
    boolean streamsBase,
    Optional<LocalHosts> hosts,
    MemoryEstimate memory,
    boolean inherited) {
  /**
   * The vectors that a worker on a fast link adds when it compresses and overlaps: its error, the
   * latest answer, two starts of a round, a push, and the server's copy of that answer.
   */
  private static final int VECTORS_OF_LONG_ROUNDS = 6;

  /** Whether the memory that is left lets all workers here follow the others into long rounds. */
  public boolean hasRoomForLongRounds(long parameters) {
    return memory.spareBytes() / Math.max(1, workers.count())
        >= (long) VECTORS_OF_LONG_ROUNDS * Float.BYTES * parameters;
  }

  /** What this machine changes in order to save memory. */
  public Settings savings(RunConfig config) {
    Settings all = Settings.NONE;
    for (var saving : size.settingsSince(RunSize.of(config.model(), size.workers())).entrySet()) {
      all =
          all.withDerived(
              saving.getKey(),
              saving.getValue(),
              "otherwise the run would not fit into this machine's memory");
    }
    return all;
  }

  /** What a run has to record of the plan, for other processes and for a resume. */
  public Settings settings(RunConfig config) {
    // Batches and recomputation are each machine's own choice.
    Settings settings = savings(config).filter(s -> inherited || s.key().equals("model.base"));
    return hosts.map(local -> local.settingsOfRun(config).over(settings)).orElse(settings);
  }
}
