package org.estafette.cli.train;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.estafette.actor.cluster.RejoinLoop;
import org.estafette.actor.cluster.RouteRequest;
import org.estafette.actor.cluster.RunLocator;
import org.estafette.actor.cluster.WorkerRole;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.PortProbe;
import org.estafette.actor.session.OpenedRun;
import org.estafette.channel.ChannelException;
import org.estafette.cli.job.Allocation;
import org.estafette.cli.job.Election;
import org.estafette.cli.job.JobLine;
import org.estafette.cli.job.RequeueRequest;
import org.estafette.cli.job.SharedFolder;
import org.estafette.cli.job.TaskSettings;
import org.estafette.cli.node.NodeCommand;
import org.estafette.cli.options.TrainingProgram;
import org.estafette.cli.options.TypedValues;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.Failures;
import org.estafette.cli.process.InterruptHandler;
import org.estafette.cli.process.RunFailedException;
import org.estafette.cli.progress.Detail;
import org.estafette.cli.progress.NodeDisplay;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.platform.PlatformProcesses;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.files.DataCheck;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;
import org.estafette.training.process.ProcessShare;
import org.estafette.training.record.LongWait;
import org.estafette.training.record.RunFolder;
import org.jspecify.annotations.Nullable;

/**
 * {@code train --job}: a task is an invited node while another coordinates its run, and stands by
 * to become the coordinator itself. The exit status is 130 only if work is left.
 */
final class JobLoop {
  private static final Duration POLL = Duration.ofMillis(300);
  private static final Duration GATEWAY_OPENS = Duration.ofSeconds(3);

  /** A coordinator that is alive but fails so many attempts to join is out of this task's reach. */
  private static final int MOST_FAILURES = 3;

  private final TrainCommand train;
  private final TrainingOptions options;
  private final PrintStream out;
  private final RunFolder folder;
  private final Settings defaults;
  private final Settings own;
  private final JobLine line;
  private final Election election;
  private final String name = NodeCommand.defaultName();

  /** The generation whose end {@code --resume} overrules. */
  private final long reopened;

  /** The latest generation that this task has followed, and the latest that it is done with. */
  private volatile long followed;

  private long doneWith;
  private int failures;

  /** Whether this task has been the run's coordinator. */
  private boolean coordinated;

  /** Whether an operator has told this task to leave, or has downed it. */
  private boolean dismissed;

  /** Between the election and the start of the coordinator; otherwise null. */
  private @Nullable JobTenure won;

  JobLoop(TrainCommand train, PrintStream out) throws IOException, InterruptedException {
    this.train = train;
    this.options = train.options;
    this.out = out;
    FolderChoice.takeNamedRun(options);
    Path path = options.out;
    if (path == null || Files.isRegularFile(path)) {
      throw new ConfigException(
          "--job "
              + (path == null ? "without --out" : "with the file " + path)
              + " (expected --out with a folder that all tasks share)");
    }
    Settings user = train.request().ofUser();
    refuseOtherLayouts(user);
    Allocation given = new Allocation(System.getenv());
    Settings island = train.program().defaults().filter(s -> !user.has(s.key()));
    this.defaults = island.over(TaskSettings.defaults(user.over(island), given));
    this.own = user.over(defaults).filter(TaskSettings::isOwn);
    this.line = JobLine.of(train.withAddress(Request.of(own)).given().over(user), otherOptions());
    SharedFolder.check(Files.createDirectories(path));
    this.folder = RunFolder.at(path);
    this.election =
        new Election(
            folder.checkpoints(),
            Request.of(own).resolve().network().cluster().takeoverAfter(),
            System::nanoTime);
    Election.Sight first = look();
    // --resume undoes a stop only if a user has started the task, and not if Slurm has requeued it.
    boolean reopens =
        options.resume
            && !given.isRequeued()
            && !first.reason().isEmpty()
            && (first.state() != Election.State.FINISHED || !line.difference(folder).isEmpty());
    this.reopened = reopens ? first.generation() : -1;
  }

  private void refuseOtherLayouts(Settings user) {
    if (train.processes || train.standby != null) {
      throw new ConfigException(
          "--job with "
              + (train.processes ? "--processes" : "--standby")
              + " (expected more tasks instead: each is a process, and stands by for the"
              + " coordinator)");
    }
    TaskSettings.refuseFixedParts(user);
  }

  private Map<String, String> otherOptions() {
    Map<String, String> all = new TreeMap<>();
    if (options.model != null) {
      all.put("--model", TypedValues.nameOrLocation(options.model));
    }
    if (options.adapters()) {
      all.put("--lora", "given");
    }
    if (options.fromScratch) {
      all.put("--from-scratch", "given");
    }
    if (train.program().given()) {
      all.put("the program", String.join(" ", train.program().command));
    }
    return all;
  }

  int run() throws Exception {
    PlatformProcesses.handleSignalsOfChildren();
    try {
      return untilEnd();
    } catch (RunFailedException e) {
      // A task that has left earlier may have asked for a requeue, which would only fail again.
      if (look().state() == Election.State.FAILED) {
        new RequeueRequest(System.getenv()).set(false);
      }
      throw e;
    }
  }

  private int untilEnd() throws Exception {
    while (true) {
      InterruptHandler.onFirst(() -> {});
      Election.Sight seen = await(Notices.printer(out));
      Election.State state = seen.generation() == reopened ? Election.State.VACANT : seen.state();
      if (state != Election.State.VACANT) {
        checkLine();
      }
      switch (state) {
        case FINISHED -> {
          checkData(DataCheck.Occasion.FINISHED);
          return end(ExitStatus.OK, "the run in " + folder.path() + " has finished");
        }
        case STOPPED -> {
          checkData(DataCheck.Occasion.TAKEOVER);
          return end(ExitStatus.OK, "the run was " + seen.reason() + "; add --resume to go on");
        }
        case FAILED ->
            throw new RunFailedException(
                "the run has "
                    + seen.reason()
                    + "; add --resume to go on, with other settings if need be");
        default -> {
          if (InterruptHandler.received()) {
            return end(ExitStatus.INTERRUPTED, "work is left, with which the same line goes on");
          } else if (state == Election.State.VACANT) {
            var _ = wins(seen);
          } else {
            follow(seen);
          }
          if (dismissed) {
            // Whether the job is to be requeued is for the other tasks to say.
            out.println(Notice.of(Label.JOB, "the run goes on without this task").indented());
            return ExitStatus.OK.code();
          }
          if (won != null) {
            coordinate(won);
          }
        }
      }
    }
  }

  private int end(ExitStatus status, String why) {
    new RequeueRequest(System.getenv()).set(status == ExitStatus.INTERRUPTED);
    out.println(Notice.of(Label.JOB, why).indented());
    return status.code();
  }

  private void checkLine() throws IOException {
    String difference = line.difference(folder);
    if (!difference.isEmpty()) {
      throw ConfigException.formatted(
          "--job: %s (expected the same line for all tasks of %s); choose another --out, or"
              + " change the run with --resume while it has no other tasks",
          difference, folder.path());
    }
  }

  /** A task that finds the run over must not let its model pass for one of the present data. */
  private void checkData(DataCheck.Occasion occasion) throws IOException {
    if (!coordinated && followed == 0) {
      DataCheck.ofFiles(
          folder, ConfigReader.recorded(folder.config(), own), occasion, Notices.printer(out));
    }
  }

  /** Waits until there is something to do. */
  private Election.Sight await(Consumer<Notice> screen) throws IOException, InterruptedException {
    LongWait wait = new LongWait(System::nanoTime, screen);
    while (true) {
      Election.Sight seen = look();
      boolean serves = seen.state() == Election.State.SERVING;
      boolean waits =
          seen.state() == Election.State.STARTING
              || (serves
                  && (seen.generation() == doneWith
                      || train.launch().nodesOnly()
                      || !election.hasHeardBeat()));
      if (!waits || InterruptHandler.received()) {
        return seen;
      }
      String what = "the run's coordinator to " + (serves ? "end" : "start");
      wait.waiting(what, what);
      Thread.sleep(POLL);
    }
  }

  /** On NFS, a read fails if its file is replaced meanwhile. */
  private Election.Sight look() throws IOException, InterruptedException {
    for (int failed = 0; failed < MOST_FAILURES; failed++) {
      try {
        return election.look();
      } catch (IOException e) {
        Thread.sleep(POLL);
      }
    }
    return election.look();
  }

  private boolean wins(Election.Sight seen) throws IOException {
    if (!options.resume) {
      checkLine();
    }
    ServerGenerations.Claim claim = election.stand(seen, name).orElse(null);
    won =
        claim == null ? null : new JobTenure(options, claim, folder, line, defaults, seen.reason());
    return won != null;
  }

  private void coordinate(JobTenure tenure) throws Exception {
    won = null;
    out.println(Notice.of(Label.JOB, name + " coordinates the run").indented());
    try (tenure) {
      InterruptHandler.onFirst(() -> exitBeforeStart(tenure));
      try {
        if (!InterruptHandler.received()) {
          System.gc(); // The memory plan must not count what this task has held as a node.
          var _ = train.coordinate(tenure);
          coordinated = true;
        }
      } catch (JobTenure.NothingLeftException e) {
        // The tenure's end tells all tasks.
      } catch (Exception e) {
        if (!tenure.isSuperseded() && !InterruptHandler.received() && !isLoss(e)) {
          throw e;
        }
        out.println(
            Notice.of(Label.LOST, String.valueOf(Failures.cause(e).getMessage())).indented());
      }
    }
  }

  /** A task that was suspended may find its cluster or its channel gone, and can begin anew. */
  private boolean isLoss(Exception e) {
    Throwable cause = Failures.cause(e);
    return (cause instanceof ChannelException
            || (cause instanceof JoinException join && !join.isPermanent()))
        && ++failures < MOST_FAILURES;
  }

  private void exitBeforeStart(JobTenure tenure) {
    try {
      tenure.close();
    } catch (IOException e) {
      // The others then wait until the heartbeats have stopped.
    }
    System.exit(end(ExitStatus.INTERRUPTED, "work is left, with which the same line goes on"));
  }

  private void follow(Election.Sight seen) throws IOException, InterruptedException {
    Invitation invitation = invitation(seen);
    Path log = folder.logs().resolve("task-" + name + ".log");
    OpenedRun.logTo(log.toString());
    out.println(Notice.of(Label.JOB, name + " joins the run, and logs to " + log).indented());
    PrintStream standard = System.out;
    System.setOut(out); // With --json, only the summary goes there.
    try (NodeDisplay display =
            NodeDisplay.start(options.plain || options.json, Detail.of(train.verbose));
        RejoinLoop node = RejoinLoop.forOneRun(plan(invitation, display))) {
      node.follow(new InFolder(display));
      InterruptHandler.onFirst(() -> {
        display.show(Notice.plain(NodeCommand.LEAVING));
        node.leave();
      });
      if (!InterruptHandler.received()) {
        node.run();
      }
      doneWith = followed;
      dismissed = node.dismissed();
    } catch (RuntimeException e) {
      if (!isLoss(e)) {
        throw e;
      }
      out.println(Notice.of(Label.LOST, String.valueOf(e.getMessage())).indented());
    } finally {
      System.setOut(standard);
    }
  }

  private WorkerRole.Plan plan(Invitation invitation, NodeDisplay display) {
    RunConfig machine = Request.of(own).resolve();
    int workers = machine.workers().count();
    Settings settings = TaskSettings.asNode(own, folder);
    TrainingProgram program = train.program();
    return new WorkerRole.Plan(
            invitation.addresses().getFirst().toString(),
            own.has("cluster.host") ? machine.network().cluster().host() : "auto",
            machine.network().cluster().port(),
            name,
            workers,
            0,
            settings,
            display::show)
        .training(
            _ ->
                program.given()
                    ? program.processes(
                        folder.logs(),
                        "task-" + name + "-",
                        ProcessShare.of(machine.device(), workers))
                    : null,
            display)
        .routed(new RouteRequest(train.route, invitation, true, false, Optional.empty()));
  }

  private Invitation invitation(Election.Sight seen) throws IOException, InterruptedException {
    if (seen.generation() != followed) {
      followed = seen.generation();
      failures = 0;
    }
    SharedFolder.refresh(folder.path());
    Path file = InvitationFile.in(folder.path());
    Invitation found =
        InvitationFile.read(file)
            .orElseThrow(() ->
                new ConfigException(
                    "--job: "
                        + file
                        + " cannot be read (expected the invitation of the run's coordinator);"
                        + " start all tasks as the same user"));
    // The gateway opens just after the server, and a refused call would print advice.
    GatewayAddress first = found.addresses().getFirst();
    HostPort gateway = new HostPort(first.host(), first.port());
    long deadline = System.nanoTime() + GATEWAY_OPENS.toNanos();
    while (!PortProbe.accepts(gateway)) {
      if (System.nanoTime() >= deadline) {
        return found;
      }
      Thread.sleep(POLL);
    }
    election.reached(seen.generation(), () -> PortProbe.refuses(gateway));
    // The first is on the fastest network, but a dialer takes whichever answers soonest.
    return found.at(List.of(first));
  }

  /** Keeps the node, and so its model, for as long as other tasks coordinate. */
  private final class InFolder implements RunLocator {
    private final NodeDisplay display;

    InFolder(NodeDisplay display) {
      this.display = display;
    }

    @Override
    public Optional<Invitation> next(boolean ended) throws InterruptedException {
      if (ended) {
        doneWith = followed;
      }
      try {
        Election.Sight seen = await(display::show);
        // Most tasks find that another has been quicker, and need not load the model again.
        while (seen.state() == Election.State.VACANT
            && !InterruptHandler.received()
            && !wins(seen)) {
          seen = await(display::show);
        }
        return seen.state() == Election.State.SERVING
            ? Optional.of(invitation(seen))
            : Optional.empty();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public boolean hasMoved() {
      try {
        Election.Sight seen = election.look();
        return seen.state() != Election.State.SERVING || seen.generation() != followed;
      } catch (IOException e) {
        return false; // That proves nothing about the coordinator.
      }
    }
  }
}
