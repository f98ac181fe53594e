package org.estafette.actor.server;

import org.estafette.actor.control.LiveConfig;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.RunControl.Reply;

/** Carries out an operator's commands. Used by the actor's thread. */
record RunCommands(RunActor.Components run, ScriptLoops loops, RunEnding ending) {
  void on(ServerMessage.Command command) {
    RunEnd end = ending.reason();
    if (end != null) {
      String detail = "the run is ending: " + end.reason();
      boolean stop = command instanceof ServerMessage.StopNow;
      command.reply().complete(stop ? new Reply.Done(detail) : new Reply.Conflict(detail));
      return;
    }
    switch (command) {
      case ServerMessage.Pause m -> run.pauses().pause(m, run.workers().all());
      case ServerMessage.Resume m -> run.pauses().resume(m, run.workers().all());
      case ServerMessage.CheckpointNow m -> checkpoint(m);
      case ServerMessage.StopNow m -> {
        m.reply().complete(new Reply.Done("stopping after a final checkpoint"));
        ending.end(new RunEnd.Stopped(m.by()));
      }
      case ServerMessage.ReleaseWorker m -> m.reply().complete(run.model().release(m));
      case ServerMessage.Change m ->
          m.reply().complete(run.config().change(m, run.model().tokens(), this::changed));
    }
  }

  private void checkpoint(ServerMessage.CheckpointNow m) {
    if (!run.model().absence().isEmpty()) {
      m.reply().complete(new Reply.Conflict(run.model().absence()));
    } else if (run.setup().monitor().now().version() == 0) {
      m.reply().complete(new Reply.Conflict("nothing to save yet: the model has not been updated"));
    } else if (run.pauses().paused() && !run.model().atRest()) {
      m.reply()
          .complete(
              new Reply.Conflict(
                  "the run is paused within a round, and checkpoints are written only between"
                      + " rounds; resume first"));
    } else {
      run.checkpoints().request(m.reply());
    }
  }

  private void changed(LiveConfig.Intervals changed) {
    if (changed.checkpoints()) {
      run.checkpoints().startInterval();
    }
    if (changed.validations()) {
      run.validations().startInterval();
    }
    RunActor.Setup setup = run.setup();
    RunConfig config = run.config().now();
    setup.checkpoints().keep(config.output().checkpoint().keep());
    setup.checkpoints().store().keepOlder(config.output().checkpoint().older());
    long tokens = config.tokens();
    if (changed.tokens()) {
      loops.limit();
      setup.budget().endedByScripts(false);
      setup.monitor().budget(tokens);
      run.model().budget(tokens);
    }
  }
}
