package org.estafette.actor.server;

import java.util.List;
import java.util.Optional;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.training.fault.CrashInjection;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;

/**
 * Admits workers to a run and removes them, with or without a server. Used by the actor's thread.
 */
final class RunMembers {
  private final RunActor.Components run;
  private final ModelSource model;
  private final RunActor.Setup setup;
  private final WorkerRegistry workers;
  private final MemberMonitor nodes;
  private final @Nullable ScoringNodes scoring;
  private final Optional<WorkerAnswers> answers;
  private final RunEnding ending;
  private final RunMonitor monitor;
  private final GuestKeys keys;
  private final GuestPatience patience;

  RunMembers(
      RunActor.Components run,
      MemberMonitor nodes,
      Optional<WorkerAnswers> answers,
      RunEnding ending) {
    this.run = run;
    this.model = run.model();
    this.setup = run.setup();
    this.workers = run.workers();
    this.scoring = run.scoring();
    this.nodes = nodes;
    this.answers = answers;
    this.ending = ending;
    this.monitor = setup.monitor();
    this.keys = new GuestKeys(workers, setup.config().workers().timeout());
    this.patience =
        new GuestPatience(setup.config().workers().timeout(), Float.BYTES * setup.parameters());
  }

  void register(ServerMessage.Register m) {
    RunEnd end = ending.reason();
    if (end != null) {
      // A script that begins its next epoch just now must stay for the final model.
      if (ending.hasDismissed()
          || workers.wantingModel().stream().noneMatch(w -> w.actor().equals(m.worker()))) {
        m.worker().tell(new WorkerMessage.RunOver(end.reason()));
      }
      return;
    }
    if (workers.wasReplaced(m.worker()) || !keys.admits(m, setup.now()) || !model.admits(m)) {
      return;
    }
    CrashInjection.reached(CrashInjection.HELLO);
    m.worker().tell(new WorkerMessage.RunNamed(setup.start().origin().name()));
    RegisteredWorker known = workers.find(m.worker());
    if (known != null) {
      run.scripts().welcome(known);
      model.welcome(known); // The reply was lost, or is still in flight.
      run.pauses().tell(known);
      return;
    }
    gone(workers.replace(m.key()), MemberMonitor.Cause.REPLACED);
    RegisteredWorker worker = workers.register(m.key(), model.slot(m), m.worker(), m.endpoint());
    keys.registered(worker, m.facts());
    if (m.wantsModel()) {
      workers.promiseModel(worker);
    }
    run.context().unwatch(m.worker()); // It may have waited as an earlier incarnation.
    run.context().watchWith(m.worker(), new ServerMessage.Gone(worker.id(), worker.incarnation()));
    setup.faults().joined(worker, m.facts());
    String key = PlainText.line(worker.key(), PlainText.REASON);
    setup.live().registered(worker.id().toString(), key, nodes.node(worker), worker.incarnation());
    monitor.machines().registered(worker.id(), nodes.registered(worker, m.facts()));
    boolean ownData = m.facts().ownData();
    model.admit(worker.id(), ownData, m.facts().dividesSteps());
    reviewExtraSteps();
    answers.ifPresent(a -> a.joined(worker, ownData));
    run.scripts().welcome(worker);
    model.welcome(worker);
    run.pauses().tell(worker);
    model.joined(worker);
    if (setup.config().withoutServer()) {
      run.gate().ready(worker.id(), worker.incarnation()); // Its neighbours will wait for it.
    }
    run.links().joined(worker);
    if (scoring != null) {
      scoring.joined(worker, m.facts());
    }
  }

  void deregister(ServerMessage.Deregister m) {
    PeerId id = PeerId.worker(m.slot());
    boolean complete =
        workers.present().stream()
            .anyMatch(
                w -> w.id().equals(id) && (w.guest() || setup.hosts().isHostedWorker(w.key())));
    RegisteredWorker worker = workers.findPresent(m.slot(), m.incarnation());
    if (worker != null && m.failure() != null && m.process() != null && runsScripts()) {
      run.scripts().failed(worker, m.failure(), m.process());
    }
    gone(id, m.incarnation(), MemberMonitor.Cause.reported(m, complete || m.process() != null));
  }

  void gone(@Nullable RegisteredWorker worker, MemberMonitor.Cause cause) {
    if (worker != null) {
      gone(worker.id(), worker.incarnation(), cause);
    }
  }

  /**
   * Removes a worker, unless a later incarnation has its slot.
   *
   * @param reported why it is gone; null if nobody has reported that
   */
  void gone(PeerId id, int incarnation, MemberMonitor.@Nullable Cause reported) {
    RegisteredWorker worker = workers.findPresent(id.slot(), incarnation);
    if (worker == null) {
      return;
    }
    if (ending.hasDismissed()) {
      run.scripts().gone(worker, reported == null || reported.orderly());
      return;
    }
    MemberMonitor.Cause cause = reported == null ? nodes.cause(worker) : reported;
    boolean trained = workers.remove(id, incarnation) != null;
    run.scripts().gone(worker, cause.orderly());
    run.links().left(worker);
    if (workers.present().stream().noneMatch(w -> w.endpoint().equals(worker.endpoint()))) {
      setup.port().forget(worker.endpoint());
    }
    if (!ending.hasBegun()) {
      run.context().getLog().info("{} (incarnation {}) is gone: {}", id, incarnation, cause.text());
    }
    if (trained) {
      leftRounds(worker, cause);
    }
    if (scoring != null) {
      scoring.left(worker);
    }
    run.requests().left(worker);
  }

  /** Quarantines a worker for its answers, or dismisses it if the run has no quarantine for it. */
  void setAside(RegisteredWorker worker, String why) {
    if (!ending.hasBegun() && workers.trains(worker) && !model.quarantine(worker.id(), why)) {
      dismiss(worker, "for its answers: " + why);
    }
  }

  private void dismiss(RegisteredWorker worker, String why) {
    String reason = "dismissed " + why;
    worker.tell(new WorkerMessage.RunOver("this worker was " + reason));
    workers.bar(worker);
    answers.ifPresent(a -> a.forget(worker));
    gone(worker, new MemberMonitor.Cause(reason, false));
  }

  /** Dismisses the worker by a later message, because the caller must not be reentered. */
  void refuseScript(PeerId id, String why) {
    for (RegisteredWorker worker : workers.present()) {
      if (worker.id().equals(id)) {
        worker.tell(new WorkerMessage.RunOver("this worker was refused: " + why));
        workers.bar(worker);
        run.context()
            .getSelf()
            .tell(
                new ServerMessage.Deregister(
                    id.slot(), worker.incarnation(), why, ServerMessage.ProcessEnd.REFUSED));
      }
    }
  }

  void dismissOverdueGuests() {
    List<PeerId> ids = run.pauses().paused() ? run.gate().unready() : model.busy();
    List<RegisteredWorker> between =
        run.pauses().paused() ? List.of() : run.scripts().betweenLoops();
    List<RegisteredWorker> present = workers.present();
    List<RegisteredWorker> awaited =
        present.stream().filter(w -> ids.contains(w.id()) || between.contains(w)).toList();
    boolean othersWait =
        workers.waiting().hasEnded()
            || present.stream()
                .anyMatch(w -> awaited.stream().noneMatch(a -> a.endpoint().equals(w.endpoint())));
    double now = System.nanoTime() / 1e9; // The run's clock stands still while it awaits nodes.
    for (RegisteredWorker guest :
        patience.overdue(now, monitor.now().localSteps(), awaited, othersWait)) {
      dismiss(
          guest,
          "because the run has waited too long for it; a longer workers.timeout gives it more"
              + " time");
    }
  }

  /** Takes a worker whose script is out of data out of the rounds. */
  void excuse(RegisteredWorker worker) {
    run.slowLines().roundsEnd(worker);
    workers.remove(worker.id(), worker.incarnation());
    monitor.workers().expectBack(worker.id());
    leftRounds(worker, new MemberMonitor.Cause("its script is out of data", true));
  }

  private void leftRounds(RegisteredWorker worker, MemberMonitor.Cause cause) {
    monitor.workers().departs(worker.id(), cause.text(), cause.orderly());
    run.pauses().gone(worker.id());
    setup.faults().left(worker.id(), worker.incarnation());
    reviewExtraSteps();
    model.left(worker, cause.orderly());
  }

  /**
   * A run by epochs must train each of its samples, so steps on a worker's own data are extra and
   * do not count. If no worker has the run's data, they must count, or the run would never end.
   */
  private void reviewExtraSteps() {
    boolean extra =
        setup.budget().byEpochs()
            && (setup.start().hasWorkers()
                || workers.all().stream().anyMatch(w -> !monitor.machines().hasOwnData(w.id())));
    model.extraSteps(extra);
    monitor.work().extraSteps(extra);
  }

  /** A node could not start one of its workers. */
  void failed(ServerMessage.NodeFailed m) {
    nodes.on(m);
    monitor.failedToJoin(m.host(), m.reason());
    if (m.forGood() && runsScripts()) {
      run.scripts().failed(m.key(), m.key(), m.reason(), true);
    }
  }

  private boolean runsScripts() {
    return setup.parts().plan().engine() == EngineKind.SCRIPT;
  }
}
