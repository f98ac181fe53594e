package org.estafette.cli.job;

import org.estafette.training.config.Setting;
import org.estafette.training.config.Request;
import org.estafette.training.config.Settings;
import java.util.List;
import org.estafette.training.record.RunFolder;
import org.estafette.training.config.NodeSettings;
import org.estafette.training.python.Gpus;
import org.estafette.training.config.RunConfig;
import org.estafette.training.machine.ConfiguredThreads;

/** The settings in which the tasks of a job may differ, and their defaults. */
public final class TaskSettings {
  private static final String WORKERS = "workers.count";
  private static final List<String> ALSO_OWN =
      List.of(WORKERS, "workers.speeds", "compute.precision", "model.recompute", "channel.mtu", "gateway.enabled");

  private TaskSettings() {}

  /** Whether a setting is about the task, and not about what is trained. */
  public static boolean isOwn(Setting setting) {
    return NodeSettings.isOfMachine(setting.key()) || ALSO_OWN.contains(setting.key());
  }

  /** What a task has unless its user says otherwise: a worker for each card, or one for all cores. */
  public static Settings defaults(Settings user, Allocation given) {
    RunConfig asked = Request.of(user.filter(s -> s.key().equals("device") || s.key().equals(WORKERS))).resolve();
    List<String> cards = asked.device().automatic() ? given.cards().stream().map(card -> "cuda:" + card).toList() : asked.device().entries();
    int devices = cards.stream().anyMatch(card -> card.endsWith(":*")) ? Gpus.forTraining().size() : cards.size();
    int workers = user.has(WORKERS) ? asked.workers().count() : Math.max(1, devices);
    return Settings.NONE
        .withOption("--job", WORKERS, workers)
        .withOption("--job", "device", cards.isEmpty() ? null : String.join(",", cards))
        .withOption("--job", "compute.threads", given.cores().map(cores -> Math.max(1, Math.min(cores, ConfiguredThreads.processors()) / workers)).orElse(null))
        .withOption("--job", "compute.memory", given.memory().map(size -> size + "MiB").orElse(null))
        .withOption("--job", "gateway.enabled", true)
        .withDerived("gateway.port", 0, "several jobs may share a host")
        .withDerived("management.writes", true, "only the job's owner has its password")
        .filter(s -> !user.has(s.key()));
  }

  /** Of a task's own settings, those for the time in which another task coordinates. */
  public static Settings asNode(Settings own, RunFolder folder) {
    return own.filter(s -> !s.key().matches("(gateway|management|rewards|evaluation|faults|run)\\..*|data.table.sites|" + WORKERS))
        .withDerived("management.enabled", false, "other users of the host could read it")
        .over(Settings.NONE
            .withDerived("history.folder", folder.path().resolve("history"), "all tasks share the run's folder")
            .withDerived("cluster.rejoin-within", "15m", "a task that cannot reach its run gives its machine back"));
  }
}
