package org.estafette.cli.train;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.estafette.actor.cluster.LauncherRole;
import org.estafette.actor.cluster.Node;
import org.estafette.actor.session.InvitedRun;
import org.estafette.actor.session.OpenedRun;
import org.estafette.actor.session.RecordedRun;
import org.estafette.actor.session.RunSecrets;
import org.estafette.channel.SharedDriver;
import org.estafette.cli.client.ManagementFile;
import org.estafette.cli.node.Launch;
import org.estafette.cli.print.JoinLines;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.InterruptHandler;
import org.estafette.cli.process.RunFailedException;
import org.estafette.notice.Notices;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.HeartbeatFile;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.memory.LocalHosts;
import org.estafette.training.record.RunFolder;
import org.estafette.training.security.OwnKeys;
import org.estafette.training.transport.ChannelSettings;
import org.jspecify.annotations.Nullable;

/**
 * {@code train --processes --standby}: this process neither trains nor runs the server. It holds
 * what must survive the failure of any other process: the cluster's first node, the machine's media
 * driver, and the supervisors that restart the others.
 *
 * @param hosts that take the place of the run's workers; null if there are none
 */
record LauncherProcess(
    TrainCommand train,
    @Nullable LocalHosts hosts,
    boolean nodesOnly,
    List<String> repeated,
    PrintStream out) {
  /** Returns the run's exit status when it has ended. */
  int start(OpenedRun run) throws Exception {
    Launch launch = train.launch();
    RunConfig config = run.config();
    check(config, Objects.requireNonNull(launch.standby()), launch.processes());
    RunFolder folder = run.begin();
    int status = ExitStatus.UNEXPECTED.code();
    try {
      launch.write(folder);
      status = supervise(folder, config);
      return status;
    } finally {
      if (status != ExitStatus.OK.code() && status != ExitStatus.INTERRUPTED.code()) {
        run.rollBack(folder);
      }
    }
  }

  private int supervise(RunFolder folder, RunConfig recorded) throws Exception {
    List<String> program = train.program().command;
    Optional<InvitedRun> invited = InvitedRun.prepare(recorded, folder);
    RunConfig config = RunSecrets.prepare(invited.map(InvitedRun::config).orElse(recorded), folder);
    // An existing summary would signal that the run is over.
    Platform.current().files().deleteIfExists(folder.summary());
    Platform.current().files().deleteIfExists(ManagementFile.in(folder.path()));
    long id = RecordedRun.newNumber();
    try (SharedDriver driver = driver(config, id);
        Node node = LauncherRole.start(config, folder.checkpoints());
        ServerChildren servers =
            new ServerChildren(
                folder,
                options(config, folder, id, node.address(), driver.directory()),
                Notices.printer(out),
                node::down);
        WorkerChildren workers =
            new WorkerChildren(
                node.address(), config, folder.logs(), program, Notices.printer(out), node::died)) {
      InterruptHandler.onFirst(() -> {
        workers.stopRestarting();
        servers.end();
      });
      invited.ifPresent(
          run -> JoinLines.of(node.address(), run, folder, config).forEach(out::println));
      servers.start(Objects.requireNonNull(train.standby));
      if (!nodesOnly) {
        workers.start(hosts);
      }
      int status = await(servers, node, driver, folder);
      workers.stopRestarting();
      return status;
    }
  }

  private static void check(RunConfig config, int standby, boolean processes) {
    if (standby < 0 || standby > 16) {
      throw new ConfigException("--standby " + standby + " (expected 0 … 16)");
    }
    if (!processes) {
      throw new ConfigException("--standby needs --processes: failover works between processes");
    }
    if (!config.network().cluster().join().isEmpty()
        || config.network().cluster().bindPort().isPresent()) {
      throw new ConfigException(
          "--standby with "
              + (config.network().cluster().join().isEmpty() ? "cluster.bind-port" : "cluster.join")
              + " (expected neither: this process forms the cluster, and each of its nodes has a"
              + " port of its own)");
    }
  }

  private List<String> options(
      RunConfig config, RunFolder folder, long id, String join, Path driver) {
    List<String> options = new ArrayList<>();
    options.addAll(List.of("--run", folder.path().toString(), "--run-id", Long.toString(id)));
    options.addAll(List.of("--join", join, "--driver", driver.toString()));
    options.addAll(List.of("--parent", Long.toString(ProcessHandle.current().pid())));
    if (!config.device().automatic()) {
      options.addAll(List.of("--device", config.device().names()));
    }
    if (config.device().engine() != Processors.Engine.AUTO) {
      options.addAll(List.of("--engine", config.device().engine().toString()));
    }
    options.addAll(train.outputOptions());
    options.add("--resume-with=" + SummaryPrinter.resumeArguments(folder, repeated));
    options.add("--repeated=" + SummaryPrinter.forShell(repeated));
    return options;
  }

  private int await(ServerChildren servers, Node node, SharedDriver driver, RunFolder folder)
      throws Exception {
    while (true) {
      try {
        return servers.result().get(1, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        heartbeat(folder);
        if (!node.alive()) {
          throw new RunFailedException(
              "this process is no longer in the cluster that it formed; see the log for the reason,"
                  + " and continue with --resume");
        }
        if (!driver.alive()) {
          out.println("  the media driver in " + driver.directory() + " is gone; restarting it");
          // The processes that used it notice, exit, and are restarted.
          driver.restart();
        }
      }
    }
  }

  /** Writes a heartbeat: as long as this process runs, it restarts the server here. */
  private static void heartbeat(RunFolder folder) {
    try {
      HeartbeatFile.beat(folder.checkpoints());
    } catch (IOException e) {
      // The first server has not made the folder yet, or reports that it cannot be written.
    }
  }

  private static SharedDriver driver(RunConfig config, long run) {
    SharedDriver driver =
        SharedDriver.launch(ChannelSettings.driver(config, run, "run-" + Long.toHexString(run)));
    OwnKeys.announce(config.network().security(), driver.directory());
    return driver;
  }
}
