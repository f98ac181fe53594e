package org.estafette.cli.job;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.NodeSettings;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.DataExtension;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.python.Gpus;
import org.estafette.training.record.RunFolder;

/** The settings in which the tasks of a job may differ, and their defaults. */
public final class TaskSettings {
  private static final String WORKERS = "workers.count";
  private static final List<String> ALSO_OWN =
      List.of(WORKERS, "workers.speeds", "channel.mtu", "gateway.enabled");

  /** What an ordinary run may have recorded of the one machine that it was meant for. */
  public static final List<String> OF_ONE_HOST =
      List.of(
          "device",
          "compute.threads",
          "compute.memory",
          "compute.gpu-share",
          "workers.speeds",
          "gateway.host",
          "gateway.bind-host",
          "cluster.host",
          "cluster.port",
          "cluster.bind-host",
          "cluster.bind-port",
          "channel.host",
          "channel.port",
          "channel.advertise",
          "management.host");

  private TaskSettings() {}

  /** Refuses a run that gives certain machines a part that no other can take over. */
  public static void refuseFixedParts(Settings run) {
    Stream.of(
            Stream.of("gateway.machines", "cluster.join"),
            Extensions.all(SectionProvider.class).stream()
                .flatMap(extension -> extension.aboutMachines().stream()),
            Extensions.all(DataExtension.class).stream()
                .flatMap(data -> data.aboutMachines().stream()))
        .flatMap(keys -> keys)
        .flatMap(run::in)
        .filter(s -> !s.value().equals(ConfigReader.reference().getValue("estafette." + s.key())))
        .findFirst()
        .ifPresent(s -> {
          throw new ConfigException(
              "--job with "
                  + s.key()
                  + " (expected none: it counts on certain machines, and any task of a job may go);"
                  + " use --invite instead");
        });
  }

  /** Whether a setting is about the task, and not about what is trained. */
  public static boolean isOwn(Setting setting) {
    return (NodeSettings.isOfMachine(setting.key()) && !setting.key().equals("evaluation.reward"))
        || ALSO_OWN.contains(setting.key());
  }

  /**
   * What a task has unless its user says otherwise: a worker for each card, or one for all cores.
   */
  public static Settings defaults(Settings user, Allocation given) {
    RunConfig asked =
        Request.of(user.filter(s -> s.key().equals("device") || s.key().equals(WORKERS))).resolve();
    List<String> cards =
        asked.device().automatic()
            ? given.cards().stream().map(card -> "cuda:" + card).toList()
            : asked.device().entries();
    int devices =
        cards.stream().anyMatch(card -> card.endsWith(":*"))
            ? Gpus.forTraining().size()
            : cards.size();
    int workers = user.has(WORKERS) ? asked.workers().count() : Math.max(1, devices);
    return Settings.NONE
        .withOption("--job", WORKERS, workers)
        .withOption("--job", "device", cards.isEmpty() ? null : String.join(",", cards))
        .withOption("--job", "device", given.lacksCards() ? "cpu" : null)
        .withOption(
            "--job",
            "compute.threads",
            given
                .cores()
                .map(
                    cores -> Math.max(1, Math.min(cores, ConfiguredThreads.processors()) / workers))
                .orElse(null))
        .withOption(
            "--job", "compute.memory", given.memory().map(size -> size + "MiB").orElse(null))
        .withOption(
            "--job",
            "compute.gpu-share",
            given.tasksOnCard() > 1 ? 1.0 / given.tasksOnCard() : null)
        .withOption("--job", "gateway.enabled", true)
        .withDerived("gateway.direct", "always", "a job's tasks are in one site")
        .withDerived("gateway.port", 0, "several jobs may share a host")
        .withDerived("management.writes", true, "only the job's owner has its password")
        .filter(s -> !user.has(s.key()));
  }

  /** Of a task's own settings, those for the time in which another task coordinates. */
  public static Settings asNode(Settings own, RunFolder folder) {
    return own.filter(s -> !s.key().matches("(gateway|management|rewards|faults|run)\\..*"))
        // The run has the coordinator's number, but speeds are checked against one.
        .filter(s -> !s.key().equals(WORKERS) || own.has("workers.speeds"))
        .withDerived("management.enabled", false, "other users of the host could read it")
        .over(
            Settings.NONE
                .withDerived(
                    "history.folder",
                    folder.path().resolve("history"),
                    "all tasks share the run's folder")
                .withDerived(
                    "cluster.rejoin-within",
                    "15m",
                    "a task that cannot reach its run gives its machine back"));
  }
}
