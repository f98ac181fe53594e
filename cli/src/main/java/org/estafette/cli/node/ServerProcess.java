package org.estafette.cli.node;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.estafette.actor.cluster.Node;
import org.estafette.actor.cluster.StandbyRole;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.session.InvitedRun;
import org.estafette.actor.session.RecordedRun;
import org.estafette.actor.session.RunSecrets;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.cli.print.JoinLines;
import org.estafette.cli.print.ProgressPrinter;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.progress.Detail;
import org.estafette.cli.progress.ProgressDisplay;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.files.DataCheck;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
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
 * @param resumeWith the arguments that resume the run; null if no launcher has told them
 * @param repeated those of them that a rollback needs too; likewise
 */
record ServerProcess(
    Path run,
    long id,
    String join,
    int port,
    @Nullable Path driver,
    List<String> roles,
    Settings overrides,
    @Nullable String resumeWith,
    @Nullable String repeated,
    boolean plain,
    boolean json,
    boolean verbose) {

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
  int run(Consumer<Runnable> interrupts, Consumer<Node> watch) throws Exception {
    PrintStream out = json ? System.err : System.out;
    RunFolder folder = RunFolder.open(run);
    String hocon = folder.readConfig();
    RunConfig recorded = ConfigReader.recorded(folder.config(), overrides);
    // The launcher's processes listen where it does; `node --standby` sets its own address.
    String host =
        HostPort.parse(join).map(HostPort::host).orElse(recorded.network().cluster().host());
    RunConfig config = RunSecrets.ofStandby(InvitedRun.at(recorded, host), folder);
    List<Notice> notices = new CopyOnWriteArrayList<>();
    // Opening would refuse some changes too, but without naming the files.
    DataCheck.ofFiles(folder, config, DataCheck.Occasion.TAKEOVER, Notices.printer(out));
    try (RunParts parts = RunBuilder.open(config, ReadProgress.NONE, notices::add)) {
      DataCheck.ofStandby(folder, parts, Notices.printer(out));
      parts.threads().divide(0);

      StateCheckpoints checkpoints = RecordedRun.checkpoints(folder, parts);
      String again =
          repeated != null ? repeated : SummaryPrinter.forShell(asRecorded(folder, config));
      Takeover takeover =
          new Takeover(folder, parts, hocon, checkpoints, again, plain, Detail.of(verbose), out);
      ServerOutput output = new ServerOutput(folder, config, again, out, Detail.of(verbose), json);
      RunResult ended;
      Summary summary;
      try (takeover;
          Node node =
              StandbyRole.start(
                  new StandbyRole.Plan(
                      id, parts, checkpoints, join, port, driver, roles, takeover))) {
        interrupts.accept(() -> node.stop(RunEnd.INTERRUPTED));
        if (!standBy(node, takeover, watch)) {
          // The process that has the server reports the run's result.
          boolean interrupted = node.result().get().end() instanceof RunEnd.Interrupted;
          return (interrupted ? ExitStatus.INTERRUPTED : ExitStatus.OK).code();
        }
        try {
          ended = serve(node, folder, parts, takeover, output, notices);
        } finally {
          output.withdraw();
        }
        summary = takeover.record().finish(ended.checkpoint(), ended.end());
      }
      return output.end(
          ended,
          summary,
          resumeWith != null
              ? resumeWith
              : SummaryPrinter.resumeArguments(folder, asRecorded(folder, config)),
          takeover.record().rollback());
    }
  }

  /** The folder does not keep the command of a user's program, which may hold secrets. */
  private static List<String> asRecorded(RunFolder folder, RunConfig config) throws IOException {
    Launch launch = Launch.of(folder);
    List<String> words = new ArrayList<>(launch.options());
    if (EngineKind.of(config) == EngineKind.SCRIPT && !launch.nodesOnly()) {
      words.addAll(List.of("--", "PROGRAM"));
    }
    return words;
  }

  /** Waits until this process has the server (true) or the run has ended elsewhere (false). */
  private static boolean standBy(Node node, Takeover takeover, Consumer<Node> watch)
      throws Exception {
    StandbyRole standby = node.role(StandbyRole.class);
    CompletableFuture<Object> either = CompletableFuture.anyOf(standby.takenOver(), node.result());
    while (true) {
      try {
        either.get(1, TimeUnit.SECONDS);
        return standby.takenOver().state() == CompletableFuture.State.SUCCESS;
      } catch (TimeoutException e) {
        if (takeover.outdated()) {
          throw new OutdatedException();
        }
        watch.accept(node);
      }
    }
  }

  /** Only the run's first server shows the {@code notices} about its configuration and data. */
  private RunResult serve(
      Node node,
      RunFolder folder,
      RunParts parts,
      Takeover takeover,
      ServerOutput output,
      List<Notice> notices)
      throws Exception {
    StandbyRole standby = node.role(StandbyRole.class);
    StandbyRole.TakenOver here = standby.takenOver().get();
    ProgressDisplay display = takeover.display();
    String url = standby.manage(node, here, display::show);
    output.publish(url, here.view());
    RunConfig config = parts.config();
    // The launcher has printed the invitation.
    boolean invited = config.network().gateway().enabled();
    if (here.generation() == 1) {
      notices.forEach(display::show);
      ProgressPrinter.header(display, folder, parts.overview(), Detail.of(verbose));
      ProgressPrinter.addresses(
          display, invited ? List.of() : JoinLines.of(join, config), url, config);
    } else if (invited) {
      InvitedRun.moveHere(config, folder).map(JoinLines::of).ifPresent(display::message);
    } else if (join.isEmpty()) {
      ProgressPrinter.addresses(display, JoinLines.of(node.address(), config), null, config);
    }
    return ProgressPrinter.await(node.result(), display, here.monitor(), here.view());
  }
}
