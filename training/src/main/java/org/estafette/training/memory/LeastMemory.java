package org.estafette.training.memory;

import java.util.List;
import org.estafette.memory.Footprint;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.machine.EngineChoice;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.PlanExtension;

/**
 * What one worker of a run needs with every saving, as the coordinator has estimated it. It lets a
 * node that is clearly too small stop before it fetches the files that would tell it exactly.
 *
 * @param worker besides its JVM and the data
 */
public record LeastMemory(WorkerNeed worker) {
  /** A worker needs a little more or less on another processor. */
  private static final double CERTAIN = 0.9;

  /** With its own values for these, a node may need less than the coordinator can know. */
  private static final List<String> SAVINGS =
      List.of(
          "model.base", "model.context", "model.lora", "inner", "exchange", "compute.precision");

  /**
   * @param need as the coordinator's own worker would have it
   * @param onCpu whether that computes on the CPU
   */
  public static LeastMemory of(WorkerNeed need, boolean onCpu) {
    // Beside a GPU, a worker has copies in main memory that one on the CPU does without.
    long host = onCpu ? need.host() : 0;
    return new LeastMemory(
        new WorkerNeed(
            (long) (CERTAIN * need.base()),
            (long) (CERTAIN * host),
            (long) (CERTAIN * need.device())));
  }

  /** Refuses this machine if no worker can fit, given the run's and the node's own settings. */
  public void check(RunConfig config) {
    if (EngineKind.trainsParts(config) || SAVINGS.stream().anyMatch(key -> typedIn(config, key))) {
      return;
    }
    if (EngineChoice.of(config).isLikelyTorch()) {
      return; // PyTorch has other devices, and may round the base for itself.
    }
    try (WorkerDevices devices = WorkerDevices.open(config.device(), _ -> {})) {
      MemoryPlan.Machine machine = MemoryPlan.Machine.here(devices);
      if (!new NodeMemory(config, machine).holds(worker)) {
        throw refusal(config, machine);
      }
    }
  }

  private static boolean typedIn(RunConfig config, String section) {
    return config.settings().in(section).map(Setting::key).anyMatch(config::isSet);
  }

  private ConfigException refusal(RunConfig config, MemoryPlan.Machine machine) {
    long host = NodeMemory.process(machine.held(), 0) + worker.base() + worker.host();
    MemoryNeed need =
        machine.gpus() == 0
            ? new MemoryNeed(host + worker.device(), 0)
            : new MemoryNeed(host, worker.base() + worker.device());
    MemoryNeed room = machine.room(config);
    boolean limited = config.device().memory() > 0;
    MemoryEstimate least = new MemoryEstimate(Footprint.NONE, need, room, limited);
    return new ConfigException(
        Texts.format(
            "1 worker needs at least %s, so nothing was fetched; %s%s",
            least.shortage(),
            least.exceedsLimit()
                ? "raise that limit"
                : need.host() > room.host() || config.device().automatic()
                    ? "the run needs a machine with more memory"
                    : "the run needs a GPU with more memory, or --device cpu",
            Extensions.first(PlanExtension.class, e -> e.wayToNeedLess(config))
                .map(way -> ", or " + way)
                .orElse("")),
        new MemoryPlan.Shortage(false, least));
  }
}
