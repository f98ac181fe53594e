package org.estafette.actor.server;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.algorithm.PeerId;
import org.estafette.notice.Notice;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.WorkerMachines;
import org.estafette.training.record.LongWait;

/**
 * Says on the coordinator's screen and in the status for whom a run is waiting, and why. A delay
 * without a known cause is shown as the wait for the next step. Used by the actor's thread.
 */
final class RunWaits {

  private final RunActor.Components run;
  private final EventLog log;
  private final WorkerMachines machines;
  private final LongWait obstacle;
  private final LongWait step;
  private final LongWait answer;
  private final LongWait disk;

  /** Tracks whether any step was counted recently, whatever the run waits for. */
  private final LongWait progress;

  RunWaits(RunActor.Components run) {
    this.log = run.setup().log();
    Consumer<Notice> screen = log.monitor().activity()::reportWait;
    this.run = run;
    this.machines = log.monitor().machines();
    this.obstacle = new LongWait(System::nanoTime, screen);
    this.step = new LongWait(System::nanoTime, screen);
    this.answer = new LongWait(System::nanoTime, screen);
    this.disk = new LongWait(System::nanoTime, screen);
    this.progress = new LongWait(System::nanoTime, _ -> {});
  }

  /** Called every few seconds until the run begins to end. */
  void whileTraining() {
    boolean paused = run.pauses().paused();
    String blocked =
        paused
            ? run.gate().awaited()
            : first(run.model().awaited(), run.scripts().awaited(machines), missingWorkers());
    obstacle.waiting(blocked);
    RunMonitor.Snapshot now = log.monitor().now().withUnpushed();
    List<Long> done = List.of(now.localSteps(), now.version(), now.updates().pushes().refusals());
    step.working(done, paused || !blocked.isEmpty() ? "" : nextStep());
    progress.waiting(done, paused ? "" : "a step");
    answer.working(run.requests().lastId(), run.requests().awaited(machines));
    disk.working(run.checkpoints().savedVersion(), checkpoint());
    boolean stalls =
        step.current().isPresent()
            || (obstacle.current().isPresent() && progress.current().isPresent());
    log.live().waiting(texts(step, obstacle, answer, disk), stalls);
    if (!paused) {
      log.monitor().tick(log.clock().getAsDouble(), stalls);
    }
  }

  private static List<String> texts(LongWait... waits) {
    return Stream.of(waits).flatMap(wait -> wait.current().stream()).toList();
  }

  /**
   * Called every few seconds while the run ends, which may be {@code validating} the final model.
   */
  void whileEnding(boolean validating) {
    String blocked = first(run.model().awaited(), checkpoint());
    if (blocked.isEmpty() && validating) {
      obstacle.waiting(
          "validation",
          first(run.requests().awaited(machines), "the validation on this machine")
              + (run.checkpoints().hasFailed() ? "; " : "; the final model is saved, and ")
              + "Ctrl+C ends the run without its validation");
    } else {
      obstacle.waiting(first(blocked, run.scripts().awaited(machines)));
    }
    log.live().waiting(texts(obstacle), false);
  }

  private String missingWorkers() {
    if (!run.workers().present().isEmpty()) {
      return "";
    }
    String ofDivision = log.live().awaited();
    if (!ofDivision.isEmpty()) {
      return "the machines that training needs: " + ofDivision;
    }
    boolean admitsPaired = run.setup().config().network().gateway().machines();
    return "a worker to join, as the run has none"
        + (admitsPaired
            ? "; on a paired machine, `estafette node` must be running, and its screen says what it"
                + " does"
            : "");
  }

  private String nextStep() {
    List<PeerId> busy = run.model().busy();
    List<PeerId> awaited =
        busy.isEmpty() ? run.workers().all().stream().map(RegisteredWorker::id).toList() : busy;
    return awaited.isEmpty() ? "" : "the next step or push of " + machines.names(awaited);
  }

  private String checkpoint() {
    return run.checkpoints().inProgress() ? "a checkpoint to be written to the run's folder" : "";
  }

  private static String first(String... texts) {
    return Stream.of(texts).filter(text -> !text.isEmpty()).findFirst().orElse("");
  }
}
