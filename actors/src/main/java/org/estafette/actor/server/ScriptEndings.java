package org.estafette.actor.server;

import akka.actor.Cancellable;
import akka.actor.typed.javadsl.ActorContext;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ModelPurpose;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.ServerState;
import org.estafette.training.config.section.WorkersSection;
import org.estafette.training.monitor.WorkerMachines;
import org.estafette.training.process.LoopAnswer;
import org.estafette.training.record.summary.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * Gives the run's model to the code after a script's loop, whether the loop ends because the run
 * does or because its data does. Used by the actor's thread.
 *
 * <p>The owner's scripts <em>lead</em>: they say which loops the run has, and when it is over. The
 * scripts of guests follow. A run without a script of the owner is led by its longest-serving
 * guest, which still cannot stop it, or end a loop that others are in.
 */
final class ScriptEndings {
  /** How long scripts wait for a worker that may be starting, in worker timeouts. */
  private static final int TIMEOUTS = 5;

  /** A node ends the code after a script's loop after 30 worker timeouts. */
  private static final int TIMEOUTS_AFTER_LOOP = 31;

  private final ActorContext<ServerMessage> context;
  private final WorkersSection configured;

  /** Whether the workers are scripts, which report their loops and exits. */
  private final boolean followsLoops;

  private final WorkerRegistry workers;
  private final WaitingWorkers waiting;
  private final ModelSource model;
  private final ValidationScheduler validations;
  private final Consumer<RegisteredWorker> excuse;
  private final ModelHandover handover;
  private final ScriptLoops loops;
  private final ScriptFailures failures;
  private final Consumer<String> warn;

  /** The loops that guests may not begin yet. */
  private final Map<RegisteredWorker, ServerMessage.LoopBegun> held = new LinkedHashMap<>();

  /** The guests that are present, in the order in which they came. */
  private final SequencedSet<PeerId> guests = new LinkedHashSet<>();

  private boolean warnedOfStop;

  /** The workers that have the final model, and whose scripts have not exited yet. */
  private final Set<RegisteredWorker> finishing = new HashSet<>();

  private @Nullable RegisteredWorker stoppedBy;
  private int latestLoop = -1;

  /** The steps that the model held when scripts were last released with it. */
  private double releasedAt;

  private @Nullable Cancellable patience;
  private boolean patienceOver;
  private int awaitedWorkers;
  private long validatedVersion;
  private boolean sentLast;

  /**
   * @param excuse takes a worker out of the rounds
   * @param warn shows a warning
   */
  ScriptEndings(
      ActorContext<ServerMessage> context,
      RunActor.Setup setup,
      WorkerRegistry workers,
      ModelSource model,
      ValidationScheduler validations,
      ScriptLoops loops,
      Consumer<RegisteredWorker> excuse,
      Consumer<String> warn) {
    this.failures = new ScriptFailures(setup.parts().engine().runsPrograms());
    this.warn = warn;
    this.loops = loops;
    this.context = context;
    this.configured = setup.config().workers();
    this.followsLoops = setup.budget().measuresTokens();
    this.workers = workers;
    this.waiting = workers.waiting();
    this.model = model;
    this.validations = validations;
    this.excuse = excuse;
    this.handover = new ModelHandover(context, setup, model);
  }

  void on(ServerMessage.OfScripts message) {
    switch (message) {
      case ServerMessage.OutOfData m -> {
        RegisteredWorker worker = workers.findPresent(m.slot(), m.incarnation());
        if (worker != null && worker.guest() && m.stopsRun()) {
          guestStops(worker);
        } else if (worker != null && (workers.trains(worker) || m.stopsRun())) {
          waiting.add(worker, isQueued() ? 0 : m.epochs());
          stoppedBy = m.stopsRun() && stoppedBy == null ? worker : stoppedBy;
        }
      }
      case ServerMessage.LoopBegun m -> {
        RegisteredWorker worker = workers.findPresent(m.slot(), m.incarnation());
        if (worker != null) {
          held.put(worker, m);
          beginLoops();
        }
      }
      case ServerMessage.ScriptsOverdue m -> finishing.clear();
      case ServerMessage.ModelReceived m -> handover.received(m);
      case ServerMessage.HandoverFailed m -> dismiss(handover.failed(m));
      case ServerMessage.HandoverOverdue m -> dismiss(handover.overdue(m));
      case ServerMessage.WorkersOverdue m -> patienceOver = patience != null;
    }
  }

  /** Only warns, because a guest that calls stop() leaves by itself. */
  private void guestStops(RegisteredWorker worker) {
    if (!warnedOfStop) {
      warnedOfStop = true;
      warn.accept(
          "the script of "
              + worker.id()
              + " has called stop(), but a guest can only leave, so the run goes on; `estafette"
              + " stop` ends it");
    }
  }

  /** Whether the worker's script says which loops the run has. */
  boolean leads(RegisteredWorker worker) {
    return !worker.guest()
        || (!hasOwnScript()
            && !waiting.ownerCompleted()
            && guests.stream().limit(1).anyMatch(worker.id()::equals));
  }

  private boolean hasOwnScript() {
    return failures.ownIsStarting() || workers.present().stream().anyMatch(w -> !w.guest());
  }

  /** Whether the owner's scripts have all come to their end. */
  private boolean ownerIsDone() {
    return waiting.ownerCompleted() && workers.present().stream().allMatch(RegisteredWorker::guest);
  }

  /** Repeats, because a loop that begins may be the one that other scripts wait for. */
  private void beginLoops() {
    boolean begun = true;
    while (begun) {
      begun = held.entrySet().removeIf(e -> begin(e.getKey(), e.getValue()));
    }
  }

  /** Answers a script that begins a loop; returns false if the script has to wait. */
  private boolean begin(RegisteredWorker worker, ServerMessage.LoopBegun m) {
    if (!workers.present().contains(worker)) {
      return true; // It has registered anew, and tells its loop again.
    }
    boolean leads = leads(worker);
    boolean released = waiting.isReleased(worker.id());
    boolean waits =
        worker.guest()
            && (leads
                ? !released && loops.wouldCut(m.loop()) && othersTrain(worker)
                : loops.awaitsLeader(m.loop()));
    waiting.hold(worker.id(), waits);
    if (waits && !ownerIsDone()) {
      return false;
    }
    LoopAnswer answer =
        waits
            ? LoopAnswer.refused(
                "it begins another loop after the run's own script has ended (expected the same"
                    + " epochs in every worker)")
            : loops.begin(
                worker.id(), m.loop(), released ? releasedAt : Double.POSITIVE_INFINITY, leads);
    if (leads && m.loop().number() > latestLoop) {
      latestLoop = m.loop().number();
      failures.trainingGoesOn();
    }
    worker.tell(new WorkerMessage.LoopNoted(m.question(), answer));
    return true;
  }

  private boolean othersTrain(RegisteredWorker worker) {
    return workers.all().stream().anyMatch(w -> !w.endpoint().equals(worker.endpoint()));
  }

  /** The released scripts for which the others wait, between two loops or at the end. */
  List<RegisteredWorker> betweenLoops() {
    return waiting.busy();
  }

  /** With a queue, all scripts are in the same loop, so all are released together. */
  private boolean isQueued() {
    return model.loops().isPresent();
  }

  /** A worker has registered, or has asked again. */
  void welcome(RegisteredWorker worker) {
    failures.registered(worker.key(), worker.guest());
    if (worker.guest()) {
      guests.add(worker.id());
    } else {
      guests.remove(worker.id());
    }
    if (followsLoops) {
      loops.place(worker);
    }
  }

  /** A worker's process has failed; {@link #gone} follows. */
  void failed(RegisteredWorker worker, String why, ServerMessage.ProcessEnd end) {
    boolean isAfterLoop = waiting.isReleased(worker.id()) || finishing.contains(worker);
    if (isAfterLoop && end != ServerMessage.ProcessEnd.REFUSED) {
      failures.failedAfterLoop(worker.key(), worker.id().toString(), why);
    }
    failed(worker.key(), worker.id().toString(), why, end != ServerMessage.ProcessEnd.REPLACED);
  }

  /** Records the failure of a worker that may not have registered. */
  void failed(String key, String name, String why, boolean forGood) {
    failures.failed(key, name, why, forGood);
    if (forGood && failures.hasFailedAfterLoop(key)) {
      waiting.ended(failures.isGuest(key));
    }
  }

  List<Verdict.Finding> findings() {
    return failures.findings(isQueued());
  }

  /** The worker whose script has asked to end the run; null if none has. */
  @Nullable RegisteredWorker stoppedBy() {
    return stoppedBy;
  }

  /** Ends the scripts that the model has not reached, which would otherwise wait for ever. */
  private static void dismiss(Collection<RegisteredWorker> unreached) {
    unreached.forEach(w -> w.tell(new WorkerMessage.RunOver("the run's model did not reach it")));
  }

  void gone(RegisteredWorker worker, boolean orderly) {
    if (!orderly) {
      failures.lost(worker.key());
    } else if (waiting.isReleased(worker.id())) {
      failures.succeeded(worker.key());
    }
    finishing.remove(worker);
    guests.remove(worker.id());
    loops.gone(worker.id());
    waiting.gone(worker, orderly);
    handover.gone(worker);
  }

  /** Whether all scripts have ended after their last epoch. */
  boolean completed() {
    // A script that is still starting may be the one that saves the model.
    boolean ended =
        waiting.ownerCompleted()
            ? ownerIsDone() && waiting.busy().isEmpty() && held.isEmpty()
            : waiting.completed() && workers.all().isEmpty() && !failures.ownIsStarting();
    return ended && !awaits(failures.starting(configured.count()));
  }

  /** While the run goes on: releases the waiting scripts once nobody trains any more. */
  void advance() {
    beginLoops();
    if (loops.isOver()) {
      workers.all().forEach(worker -> waiting.add(worker, 0));
    }
    if (waiting.isEmpty() && patience == null) {
      return;
    }
    List<RegisteredWorker> outOfData = waiting.idle().stream().filter(workers::trains).toList();
    if (!outOfData.isEmpty()) {
      // Without a server, a worker may hold the only copy of its last steps.
      List<PeerId> safe = model.settle(outOfData.stream().map(RegisteredWorker::id).toList());
      outOfData.stream().filter(worker -> safe.contains(worker.id())).forEach(excuse);
    }
    if (!workers.all().isEmpty() || !waiting.allIdle()) {
      if (!workers.all().isEmpty()) {
        stopWaitingForOthers();
      }
      return;
    }
    ServerState state = model.last();
    if (state == null || (!loops.isOver() && awaits(missing())) || validations.inProgress()) {
      return;
    }
    if (state.version() != validatedVersion) {
      validatedVersion = state.version();
      validations.start(state, true); // If the scripts end now, nobody is left to do it.
      return;
    }
    releasedAt = loops.done();
    handover.send(state, waiting.release(), ModelPurpose.RELEASE);
  }

  /** What holds up the scripts, to follow "waiting for"; empty for nothing. */
  String awaited(WorkerMachines machines) {
    if (handover.inProgress()) {
      return machines.names(handover.unconfirmed())
          + " to receive the model for the code after the script's loop";
    }
    if (patience != null && !patienceOver) {
      return awaitedWorkers
          + " more of the run's --workers to join, because the others are out of data";
    }
    if (!finishing.isEmpty()) {
      return "the code after the loop in the script of "
          + machines.names(finishing.stream().map(RegisteredWorker::id).toList());
    }
    return workers.all().isEmpty() && !waiting.isEmpty() && !validations.inProgress()
        ? "the script of "
            + machines.names(waiting.all().stream().map(RegisteredWorker::id).toList())
            + " to end, or to begin its next epoch"
        : "";
  }

  /** The number of workers that may yet join to train on their part of the data. */
  private int missing() {
    return waiting.missing(configured.count() - failures.givenUp());
  }

  private boolean awaits(int missing) {
    awaitedWorkers = missing;
    if (missing == 0 || patienceOver) {
      stopWaitingForOthers();
      return false;
    }
    if (patience == null) {
      Duration limit = configured.timeout().multipliedBy(TIMEOUTS);
      patience = context.scheduleOnce(limit, context.getSelf(), new ServerMessage.WorkersOverdue());
      context
          .getLog()
          .warn(
              "the workers are out of data, and wait up to {} s for {} more to join",
              limit.toSeconds(),
              missing);
    }
    return true;
  }

  private void stopWaitingForOthers() {
    // Scripts that have waited in vain once do not wait again after each epoch.
    if (patience != null && !patienceOver) {
      patience.cancel();
      patience = null;
    }
  }

  /** Sends the final model to the scripts that want it, and returns whether all have it. */
  boolean conclude(@Nullable ServerState last) {
    if (!sentLast && last != null) {
      sentLast = true;
      handover.send(last, workers.wantingModel(), ModelPurpose.FINAL);
    }
    return !handover.inProgress();
  }

  /** Begins to wait for the scripts' exits, when the workers are told that the run has finished. */
  void awaitExits() {
    if (followsLoops) {
      finishing.addAll(workers.wantingModel());
    }
    if (!finishing.isEmpty()) {
      stopWaitingForOthers();
      var _ =
          context.scheduleOnce(
              configured.timeout().multipliedBy(TIMEOUTS_AFTER_LOOP),
              context.getSelf(),
              new ServerMessage.ScriptsOverdue());
    }
  }

  boolean haveExited() {
    return finishing.isEmpty();
  }

  void close() {
    stopWaitingForOthers();
    handover.close();
  }
}
