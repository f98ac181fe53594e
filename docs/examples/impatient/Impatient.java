package org.example;

import java.util.List;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.peer.PeerMailbox;
import org.estafette.memory.FlatVector;

/**
 * Gossip in which a worker waits only some seconds for its neighbours. A model that comes later
 * joins the next average, and counts less the staler it is.
 */
public final class Impatient implements PeerMailbox {
  private final double seconds;
  private double deadline;

  public Impatient(QueueOptions options) {
    seconds = Double.parseDouble(options.values().getOrDefault("seconds", "1"));
  }

  @Override
  public void receive(Arrival update, Peers run) {
    if (update.sender().equals(run.self())) {
      run.apply(update, 1);
      deadline = run.now() + seconds;
      run.wakeAt(deadline);
    }
  }

  @Override
  public void passOn(Peers run) {
    run.pass(run.neighbours().to(), run.model(), 1);
  }

  /** x ← x − Σ w·(x − the neighbour's model). */
  @Override
  public void wake(Peers run) {
    if (!run.expected().isEmpty() && run.now() < deadline) {
      return;
    }
    List<Arrival> models = run.waiting();
    FlatVector step = run.vector("step");
    step.fill(0);
    for (Arrival model : models) {
      double weight = 1.0 / (1 + models.size()) / (1 + model.staleness());
      step.axpy(weight, run.model());
      step.axpy(-weight, model.values());
    }
    run.apply(models, step);
    run.answer(run.self());
    run.figure("models_heard", models.size());
  }
}
