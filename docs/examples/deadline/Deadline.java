package org.example;

import java.util.List;
import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.memory.FlatVector;

/**
 * Rounds with a deadline. A round ends when every worker has sent its update, or some seconds after
 * the first one did. A late update joins the next round, and counts less the staler it is.
 */
public final class Deadline implements Mailbox {
  private final double seconds;
  private final double decay;

  public Deadline(QueueOptions options) {
    seconds = Double.parseDouble(options.values().getOrDefault("seconds", "1"));
    decay = Double.parseDouble(options.values().getOrDefault("momentum", "0.5"));
  }

  @Override
  public void receive(Arrival update, Context run) {
    run.wakeAt(deadline(run));
  }

  @Override
  public void wake(Context run) {
    if (run.expected().isEmpty() || run.now() >= deadline(run)) {
      endRound(run);
    } else {
      run.wakeAt(deadline(run)); // The first sender may have died.
    }
  }

  private double deadline(Context run) {
    return run.waiting().getFirst().at() + seconds;
  }

  /** m ← βm + the weighted mean of the updates; x ← x − m. */
  private void endRound(Context run) {
    List<Arrival> round = run.waiting();
    FlatVector momentum = run.vector("momentum");
    momentum.scale(decay);
    for (Arrival update : round) {
      double weight = update.weight() / Math.sqrt(1 + update.staleness());
      momentum.axpy(weight / round.size(), update.values());
    }
    run.apply(round, momentum);
    run.unanswered().forEach(run::answer);
    run.figure("round_size", round.size());
  }
}
