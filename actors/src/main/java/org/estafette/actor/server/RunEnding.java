package org.estafette.actor.server;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.ServerState;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.UnpushedSteps;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.validation.RunJudge;
import org.jspecify.annotations.Nullable;

/**
 * Ends a run: takes no more pushes, saves and validates the final model, hands it to the scripts,
 * and completes the result. Used by the actor's thread.
 */
final class RunEnding {
  private final RunActor.Components run;
  private final ModelSource model;
  private final @Nullable ScoringNodes scoring;
  private final ScriptLength length;
  private final RunMonitor monitor;
  private final EventLog log;

  private @Nullable RunEnd ending;

  /** What the verdict says about the length of the scripts' loops. */
  private List<Verdict.Finding> ofLength = List.of();

  private @Nullable LastRounds lastRounds;
  private boolean interrupted;
  private boolean validatedLast;
  private boolean savedLast;
  private boolean dismissed;
  private boolean over;

  RunEnding(RunActor.Components run, ScriptLength length) {
    this.run = run;
    this.model = run.model();
    this.length = length;
    this.scoring = run.scoring();
    this.monitor = run.setup().monitor();
    this.log = run.setup().log();
  }

  /** Why the run ends; null until then. */
  @Nullable RunEnd reason() {
    return ending;
  }

  boolean hasBegun() {
    return ending != null;
  }

  /** Whether the workers have been told that the run is over. */
  boolean hasDismissed() {
    return dismissed;
  }

  /** Whether the result is complete, so that the actor can stop. */
  boolean isOver() {
    return over;
  }

  void pushed(PeerId worker) {
    if (lastRounds != null) {
      lastRounds.pushed(worker);
    }
  }

  /** Interrupts the run once the rounds are in for which {@link #awaitLastRounds} waits. */
  void reviewLastRounds() {
    if (lastRounds != null && lastRounds.areIn(run.workers()) && !model.isExchanging()) {
      stop(RunEnd.INTERRUPTED);
    }
  }

  /** The workers whose rounds to await. Without a server, the source names only the slowest. */
  private List<PeerId> busy() {
    return run.setup().config().withoutServer() && !model.busy().isEmpty()
        ? run.workers().all().stream()
            .map(RegisteredWorker::id)
            .filter(id -> model.whyUnused(id).isEmpty())
            .toList()
        : model.busy();
  }

  void awaitLastRounds() {
    lastRounds = new LastRounds(ending != null || run.pauses().paused() ? List.of() : busy());
    run.context()
        .scheduleOnce(
            run.setup().config().network().cluster().leaveWithin(),
            run.context().getSelf(),
            new ServerMessage.StopRun(RunEnd.INTERRUPTED));
  }

  /** Someone who interrupts a run does not want to wait for its last validation either. */
  void stop(RunEnd end) {
    if (end instanceof RunEnd.Interrupted && !interrupted) {
      interrupted = true;
      log.event(Metric.RunKind.NOTE, EventTopic.INTERRUPTED.text(whatAnInterruptDoes()));
    }
    end(end);
  }

  private String whatAnInterruptDoes() {
    if (!model.absence().isEmpty()) {
      return "there is nothing new to save";
    }
    if (ending instanceof RunEnd.Finished && (!validatedLast || run.validations().inProgress())) {
      return "saving the final model without its last validation";
    }
    UnpushedSteps lost = monitor.now().unpushed();
    if (lost == null) {
      return "saving a checkpoint";
    }
    return "saving a checkpoint, without the "
        + (lost.steps() == 1 ? "step" : lost.steps() + " steps")
        + " of unfinished rounds";
  }

  void end(RunEnd end) {
    if (ending != null) {
      return;
    }
    ending = end;
    if (end instanceof RunEnd.Finished) {
      ofLength = length.finish(run.scripts().stoppedBy());
    }
    run.pauses().over();
    run.setup().faults().ending();
    log.stopping(end);
    // The pings are for the summary. Their answers come while the last checkpoint is written.
    run.links().pingAll();
    if (scoring != null && end instanceof RunEnd.Finished) {
      scoring.finished();
    }
    run.workers().all().forEach(run.slowLines()::roundsEnd);
    model.end(end);
  }

  boolean validatesLast() {
    return ending instanceof RunEnd.Finished && !interrupted;
  }

  /** Saves the final model, validates it if the budget is used up, and completes the result. */
  void conclude() {
    RunEnd end = ending;
    if (end == null || over || !model.ended()) {
      return;
    }
    ServerState last = model.last();
    monitor.endSteps(run.setup().now());
    // Saving comes first, because a validation may take long, or hang with its machine.
    if (!run.checkpoints().inProgress() && !savedLast && last != null) {
      savedLast = true;
      monitor.gaps().saved(last.localSteps());
      run.checkpoints().write(last);
    }
    if (validatesLast()) {
      if (!run.validations().inProgress() && !validatedLast && last != null) {
        validatedLast = true;
        if (scoring != null) {
          scoring.beginLast(run.workers());
        }
        run.validations().start(last, true);
      }
      if (run.validations().inProgress()) {
        return;
      }
    }

    if (!dismissed && !run.checkpoints().inProgress() && run.scripts().conclude(last)) {
      dismissed = true;
      run.scripts().awaitExits();
      run.workers().dismissAll(end.reason());
      run.setup().hosts().end(end.reason());
    }
    if (dismissed && (run.scripts().haveExited() || !validatesLast())) {
      over = true;
      monitor.end();
      monitor
          .scripts()
          .judged(Stream.concat(ofLength.stream(), run.scripts().findings().stream()).toList());
      RunResult result = run.checkpoints().result(end);
      log.live()
          .judged(
              RunJudge.judge(
                  run.setup().parts(), monitor, end.whyStopped(), result.checkpoint() != null));
      log.live().ended(end.reason());
      run.setup().ending().result().complete(result);
    }
  }
}
