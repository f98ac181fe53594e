package org.estafette.actor.server;

import org.estafette.actor.control.LiveConfig;
import org.estafette.actor.control.PauseController;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.training.monitor.RunControl.Reply;

/** Carries out an operator's commands. Used by the actor's thread. */
record RunCommands(
    RunActor.Setup setup,
    LiveConfig config,
    ModelSource model,
    WorkerRegistry workers,
    PauseController pauses,
    ValidationScheduler validations,
    CheckpointScheduler checkpoints,
    ScriptLoops loops,
    RunEnding ending) {
  void on(ServerMessage.Command command) {
    RunEnd end = ending.reason();
    if (end != null) {
      String detail = "the run is ending: " + end.reason();
      boolean stop = command instanceof ServerMessage.StopNow;
      command.reply().complete(stop ? new Reply.Done(detail) : new Reply.Conflict(detail));
      return;
    }
    switch (command) {
      case ServerMessage.Pause m -> pauses.pause(m, workers.all());
      case ServerMessage.Resume m -> pauses.resume(m, workers.all());
      case ServerMessage.CheckpointNow m -> checkpoint(m);
      case ServerMessage.StopNow m -> {
        m.reply().complete(new Reply.Done("stopping after a final checkpoint"));
        ending.end(new RunEnd.Stopped(m.by()));
      }
      case ServerMessage.ReleaseWorker m -> m.reply().complete(model.release(m));
      case ServerMessage.Change m ->
          m.reply().complete(config.change(m, model.tokens(), this::changed));
    }
  }

  private void checkpoint(ServerMessage.CheckpointNow m) {
    if (!model.absence().isEmpty()) {
      m.reply().complete(new Reply.Conflict(model.absence()));
    } else if (setup.log().monitor().now().version() == 0) {
      m.reply().complete(new Reply.Conflict("nothing to save yet: the model has not been updated"));
    } else if (pauses.paused() && !model.atRest()) {
      m.reply()
          .complete(
              new Reply.Conflict(
                  "the run is paused within a round, and checkpoints are written only between"
                      + " rounds; resume first"));
    } else {
      checkpoints.request(m.reply());
    }
  }

  private void changed(LiveConfig.Intervals changed) {
    if (changed.checkpoints()) {
      checkpoints.startInterval();
    }
    if (changed.validations()) {
      validations.startInterval();
    }
    setup.checkpoints().keep(config.now().output().checkpoint().keep());
    setup.checkpoints().store().keepOlder(config.now().output().checkpoint().older());
    long tokens = config.now().tokens();
    if (changed.tokens()) {
      loops.limit();
      setup.budget().endedByScripts(false);
      setup.log().monitor().budget(tokens);
      model.budget(tokens);
    }
  }
}
