package org.estafette.actor.cli;

import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.estafette.actor.cli.client.ManagementFile;
import org.estafette.actor.cluster.ServerHost;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.record.RunFolder;
import org.estafette.actor.record.Summary;
import org.estafette.actor.run.StateCheckpoints;
import org.estafette.actor.run.TrainingParts;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.session.RecordedRun;
import org.estafette.algorithm.data.ReadProgress;
import org.jspecify.annotations.Nullable;

/**
 * A process that stands by for a run's server. Once it has the server, it also handles metrics,
 * progress, management, summary and report until the run ends.
 *
 * @param run folder of the run
 * @param id number of the run
 * @param join nodes of its cluster, comma-separated; empty to form a new one
 * @param port of this node, 0 for a free one
 * @param driver directory of the shared media driver; null to start its own
 * @param roles of this node in the cluster, besides that of a server
 * @param overrides settings for this node only
 */
record ServerHostProcess(
    Path run,
    long id,
    String join,
    int port,
    @Nullable Path driver,
    List<String> roles,
    Map<String, String> overrides,
    boolean plain,
    boolean json) {

  /** The run's configuration has changed: it must be reloaded before this node can take over. */
  static final class OutdatedException extends Exception {
    private static final long serialVersionUID = 1;
  }

  /**
   * Stands by, and continues the run when the server moves to this node.
   *
   * @param interrupts registers an action for when this process is asked to end
   * @param watch called once a second while this process stands by; it may throw to stop waiting
   * @return the exit status
   * @throws OutdatedException if the run's configuration has changed
   */
  int run(Consumer<Runnable> interrupts, Consumer<ServerHost> watch) throws Exception {
    PrintStream out = json ? System.err : System.out;
    RunFolder folder = RunFolder.open(run);
    String hocon = Files.readString(folder.config());
    RunConfig config = ConfigReader.recorded(folder.config(), overrides);
    List<String> notices = new CopyOnWriteArrayList<>();
    try (TrainingParts parts = TrainingParts.open(config, ReadProgress.NONE, notices::add)) {
      StateCheckpoints checkpoints = RecordedRun.checkpoints(folder, parts);
      Takeover takeover = new Takeover(folder, parts, hocon, checkpoints, plain, out);
      RunResult ended;
      Summary summary;
      try (takeover;
          ServerHost host =
              ServerHost.start(
                  new ServerHost.Plan(
                      id, parts, checkpoints, join, port, driver, roles, takeover))) {
        interrupts.accept(() -> host.stop("interrupted"));
        standBy(host, takeover, watch);
        if (host.takenOver().state() != CompletableFuture.State.SUCCESS) {
          // The process that has the server reports the run's result.
          boolean interrupted = host.result().get().reason().equals("interrupted");
          return (interrupted ? ExitStatus.INTERRUPTED : ExitStatus.OK).code();
        }
        ended = serve(host, folder, parts, takeover, notices);
        summary = takeover.record().finish(ended.checkpoint());
      }
      SummaryPrinter.print(out, folder, config, summary, ended.checkpoint());
      if (json) {
        System.out.println(summary.toJson());
      }
      return TrainCommand.status(ended);
    }
  }

  /** Waits until this process has the server or the run has ended elsewhere. */
  private static void standBy(ServerHost host, Takeover takeover, Consumer<ServerHost> watch)
      throws Exception {
    CompletableFuture<Object> either = CompletableFuture.anyOf(host.takenOver(), host.result());
    while (true) {
      try {
        either.get(1, TimeUnit.SECONDS);
        return;
      } catch (TimeoutException e) {
        if (takeover.outdated()) {
          throw new OutdatedException();
        }
        watch.accept(host);
      }
    }
  }

  /**
   * @param notices about the run's configuration and data; only its first server shows them
   */
  private RunResult serve(
      ServerHost host,
      RunFolder folder,
      TrainingParts parts,
      Takeover takeover,
      List<String> notices)
      throws Exception {
    ServerHost.TakenOver here = host.takenOver().get();
    boolean managed = false;
    try {
      String url = host.manage(here, takeover.display()::message);
      managed = TrainCommand.writeManagement(folder, parts.config(), url, here.view());
      if (here.epoch() == 1) {
        notices.forEach(line -> takeover.display().message("  " + line));
        ProgressPrinter.header(takeover.display(), folder, parts.overview());
        ProgressPrinter.addresses(takeover.display(), join, url);
      } else if (join.isEmpty()) {
        takeover.display().message("  join      estafette node --join " + host.address());
      }
      return ProgressPrinter.await(
          host.result(), takeover.display(), here.monitor(), takeover.began());
    } finally {
      if (managed) {
        Files.deleteIfExists(ManagementFile.in(folder.path()));
      }
    }
  }
}
