package org.estafette.actor.server;

import akka.actor.Cancellable;
import akka.actor.typed.javadsl.ActorContext;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ModelPurpose;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.ServerState;
import org.estafette.training.config.WorkersSection;
import org.estafette.training.monitor.WorkerMachines;
import org.jspecify.annotations.Nullable;

/**
 * Sees to it that the code after a script's loop has the run's model, whether the loop ends because
 * the run does or because its data does. Used by the actor's thread.
 */
final class ScriptEndings {
  /** How long scripts wait for a worker that may be starting, in worker timeouts. */
  private static final int TIMEOUTS = 5;

  private final ActorContext<ServerMessage> context;
  private final WorkersSection configured;
  private final WorkerRegistry workers;
  private final WaitingWorkers waiting;
  private final ModelSource model;
  private final ValidationScheduler validations;
  private final Consumer<RegisteredWorker> excuse;
  private final ModelHandover handover;
  private @Nullable Cancellable patience;
  private boolean patienceOver;
  private long validatedVersion;
  private boolean sentLast;

  /**
   * @param excuse takes a worker out of the rounds
   */
  ScriptEndings(
      ActorContext<ServerMessage> context,
      WorkersSection configured,
      ModelHandover handover,
      WorkerRegistry workers,
      ModelSource model,
      ValidationScheduler validations,
      Consumer<RegisteredWorker> excuse) {
    this.context = context;
    this.configured = configured;
    this.workers = workers;
    this.waiting = workers.waiting();
    this.model = model;
    this.validations = validations;
    this.excuse = excuse;
    this.handover = handover;
  }

  void on(ServerMessage.OfScripts message) {
    switch (message) {
      case ServerMessage.OutOfData m -> {
        RegisteredWorker worker = workers.find(PeerId.worker(m.slot()));
        if (worker != null && worker.incarnation() == m.incarnation()) {
          waiting.add(worker, m.epochs());
        }
      }
      case ServerMessage.ModelReceived m -> handover.received(m);
      case ServerMessage.HandoverFailed m -> dismiss(handover.failed(m));
      case ServerMessage.HandoverOverdue m -> dismiss(handover.overdue(m));
      case ServerMessage.WorkersOverdue m -> patienceOver = patience != null;
    }
  }

  /** Without the model, their scripts end instead of waiting for ever. */
  private static void dismiss(Collection<RegisteredWorker> unreached) {
    unreached.forEach(
        w -> w.actor().tell(new WorkerMessage.RunOver("the run's model did not reach it")));
  }

  /** A worker is gone, whether it trained or waited. */
  void gone(RegisteredWorker worker, boolean orderly) {
    waiting.gone(worker, orderly);
    handover.gone(worker);
  }

  /** Whether all scripts have ended after their last epoch. */
  boolean completed() {
    return waiting.completed() && workers.all().isEmpty();
  }

  /** While the run goes on: releases the waiting scripts once nobody trains any more. */
  void advance() {
    if (waiting.isEmpty() && patience == null) {
      return;
    }
    List<RegisteredWorker> outOfData = waiting.idle().stream().filter(workers::trains).toList();
    // Without a server, the last workers to go hold the only copies of the model.
    if (!outOfData.isEmpty()
        && model.settle(outOfData.stream().map(RegisteredWorker::id).toList())) {
      outOfData.forEach(excuse);
    }
    if (!workers.all().isEmpty() || !waiting.allIdle()) {
      stopWaitingForOthers();
      return;
    }
    ServerState state = model.last();
    if (state == null || awaitsOthers() || validations.inProgress()) {
      return;
    }
    if (state.version() != validatedVersion) {
      validatedVersion = state.version();
      validations.start(state, true); // If the scripts end now, nobody is left to do it.
      return;
    }
    handover.send(state, waiting.release(), ModelPurpose.RELEASE);
  }

  /** What holds up the scripts, after "waiting for"; empty for nothing. */
  String awaited(WorkerMachines machines) {
    if (handover.inProgress()) {
      return machines.names(handover.unconfirmed())
          + " to receive the model for the code after the script's loop";
    }
    if (patience != null && !patienceOver) {
      return waiting.missing(configured.count())
          + " more of the run's --workers to join, because the others are out of data";
    }
    return workers.all().isEmpty() && !waiting.isEmpty() && !validations.inProgress()
        ? "the script of "
            + machines.names(waiting.all().stream().map(RegisteredWorker::id).toList())
            + " to end, or to begin its next epoch"
        : "";
  }

  private boolean awaitsOthers() {
    int missing = waiting.missing(configured.count());
    if (missing == 0 || patienceOver) {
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
    // Once they have waited in vain, they do not wait again after each epoch.
    if (patience != null && !patienceOver) {
      patience.cancel();
      patience = null;
    }
  }

  /**
   * Sends the final model to the scripts that want it.
   *
   * @return whether that is done
   */
  boolean conclude(@Nullable ServerState last) {
    if (!sentLast && last != null) {
      sentLast = true;
      handover.send(last, workers.wantingModel(), ModelPurpose.FINAL);
    }
    return !handover.inProgress();
  }

  void close() {
    stopWaitingForOthers();
    handover.close();
  }
}
