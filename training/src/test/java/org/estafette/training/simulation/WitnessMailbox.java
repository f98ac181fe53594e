package org.estafette.training.simulation;

import java.util.List;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.peer.PeerMailbox;
import org.estafette.memory.FlatVector;

/** Averages the models that have come by a deadline, and reports as figures what it has seen. */
public final class WitnessMailbox implements PeerMailbox {
  private final double seconds;
  private double deadline;
  private long stale;
  private long deadlines;
  private int steps;

  public WitnessMailbox(QueueOptions options) {
    seconds = Double.parseDouble(options.values().getOrDefault("seconds", "1000"));
  }

  @Override
  public void receive(Arrival update, Peers run) {
    if (update.sender().equals(run.self())) {
      run.apply(update, 1);
      deadline = run.now() + seconds;
      run.wakeAt(deadline);
    } else {
      stale += update.staleness();
      steps = Math.max(steps, update.steps());
    }
  }

  @Override
  public void passOn(Peers run) {
    run.pass(run.neighbours().to(), run.model(), 1);
  }

  @Override
  public void wake(Peers run) {
    if (!run.expected().isEmpty() && run.now() < deadline) {
      return;
    }
    deadlines += run.expected().isEmpty() ? 0 : 1;
    List<Arrival> models = run.waiting();
    FlatVector step = run.vector("step");
    step.fill(0);
    for (Arrival model : models) {
      step.axpy(1.0 / (1 + models.size()), run.model());
      step.axpy(-1.0 / (1 + models.size()), model.values());
    }
    run.apply(models, step);
    run.answer(run.self());
    run.figure("stale", stale);
    run.figure("deadlines", deadlines);
    run.figure("steps_heard", steps);
    run.figure("alive", run.alive().size());
  }
}
