package org.estafette.training.simulation;

import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.algorithm.mailbox.QueueOptions;

/** Keeps updates until nobody else is expected or a second has passed, and halves their weights. */
public final class GatheringMailbox implements Mailbox {
  static final String SETTINGS =
      "mailbox=own mailboxes.own.policy=" + GatheringMailbox.class.getName();

  private final QueueOptions options;

  public GatheringMailbox(QueueOptions options) {
    this.options = options;
  }

  @Override
  public void receive(Arrival update, Context run) {
    if (options.values().containsKey("peeks")) {
      run.figure("norm", update.values().squaredNorm());
    }
  }

  @Override
  public void wake(Context run) {
    double deadline = run.waiting().getFirst().at() + 1;
    if (run.expected().isEmpty() || run.now() >= deadline) {
      run.waiting().forEach(update -> run.apply(update, update.weight() / 2));
      run.unanswered().forEach(run::answer);
    } else {
      run.wakeAt(deadline);
    }
  }

  @Override
  public boolean readsValues() {
    return options.values().containsKey("reads");
  }
}
